using System.Net.Sockets;
using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Protocol;
using Google.Protobuf;
using Grpc.Core;

namespace Cpctl.NodeLocal;

/// <summary>Runs the checks on a local KMS v2 plugin that API servers run before they use it.</summary>
public static class KmsPluginProbe
{
    /// <summary>The longest wait for a KMS plugin. It caps the spec's timeout, because the agent does little else meanwhile.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(10);

    /// <summary>The KMS protocol versions that API servers accept.</summary>
    private static readonly string[] Versions = ["v2", "v2beta1"];

    /// <inheritdoc cref="ProbeAsync(string, string?, string?, TimeProvider, CancellationToken)"/>
    public static Task<KmsPluginStatus> ProbeAsync(string endpoint, TimeProvider time, CancellationToken cancellationToken) =>
        ProbeAsync(endpoint, timeout: null, triedKey: null, time, cancellationToken);

    /// <summary>
    /// Checks a KMS plugin's health, socket permissions and key, and returns its status. A plugin that does not respond is reported as a
    /// problem in the result; only cancellation throws.
    /// </summary>
    /// <param name="endpoint">As in <see cref="KmsEndpoint"/>.</param>
    /// <param name="timeout">How long API servers wait for an answer; null when that is not known.</param>
    /// <param name="triedKey">
    /// The id of the key that already passed an encrypt/decrypt round trip. Each key is tested only once, because a KMS may meter requests.
    /// </param>
    public static async Task<KmsPluginStatus> ProbeAsync(
        string endpoint,
        string? timeout,
        string? triedKey,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var socket = KmsEndpoint.Socket(endpoint);
        var channel = UnixSocketHandler.Channel(socket);
        using var connection = (IDisposable)channel;
        try
        {
            var client = new KeyManagementService.KeyManagementServiceClient(channel);
            var answer = await client.StatusAsync(new StatusRequest(), Options());
            return new KmsPluginStatus
            {
                Endpoint = endpoint,
                KeyId = answer.KeyId,
                Problem = Problem(answer.Version, answer.Healthz, answer.KeyId)
                    ?? SocketPermissionCheck.Problem(socket)
                    ?? (answer.KeyId == triedKey ? null : await TryAsync(client, Options)),
            };
        }
        catch (RpcException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException e)
        {
            return new KmsPluginStatus { Endpoint = endpoint, Problem = Problem(e) };
        }

        CallOptions Options() => new(deadline: time.GetUtcNow().UtcDateTime + Limit(timeout), cancellationToken: cancellationToken);
    }

    /// <summary>How long to wait for the KMS plugin's answer: the spec's timeout, up to a fixed maximum.</summary>
    internal static TimeSpan Limit(string? timeout) =>
        GoDuration.TryParse(timeout, out var limit) && limit < LongestWait ? limit : LongestWait;

    /// <returns>Why an API server would refuse the KMS plugin; null if it would use the plugin.</returns>
    internal static string? Problem(string version, string health, string keyId) =>
        !Versions.Contains(version, StringComparer.Ordinal) ? $"it speaks version \"{version}\" of the protocol, and API servers need v2"
        : health != "ok" ? $"it reports \"{health}\""
        : keyId.Length == 0 ? "it names no key"
        : null;

    /// <summary>
    /// Has the KMS plugin encrypt and decrypt random bytes; returns the problem, or null on success. Some plugins report healthy without
    /// having permission to use their key.
    /// </summary>
    private static async Task<string?> TryAsync(KeyManagementService.KeyManagementServiceClient client, Func<CallOptions> options)
    {
        var text = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(32));
        var uid = Guid.NewGuid().ToString();
        var encrypted = await client.EncryptAsync(new EncryptRequest { Plaintext = text, Uid = uid }, options());
        var request = new DecryptRequest
        {
            Ciphertext = encrypted.Ciphertext,
            Uid = uid,
            KeyId = encrypted.KeyId,
        };
        request.Annotations.Add(encrypted.Annotations);
        var decrypted = await client.DecryptAsync(request, options());
        return decrypted.Plaintext.Equals(text) ? null : "it does not decrypt what it encrypted";
    }

    private static string Problem(RpcException error) =>
        error switch
        {
            { Status.DebugException: { } cause } when Refusal(cause) is { } refusal => $"it does not answer: {refusal.Message}",
            { StatusCode: StatusCode.DeadlineExceeded } => "it does not answer in time",
            { StatusCode: StatusCode.Unimplemented } => "it does not speak KMS v2",
            _ => $"it answers with an error: {error.Status.Detail}",
        };

    private static SocketException? Refusal(Exception cause) =>
        cause as SocketException ?? (cause.InnerException is { } inner ? Refusal(inner) : null);
}
