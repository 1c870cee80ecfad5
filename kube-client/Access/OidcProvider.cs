using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// Implements client-go's auth-provider <c>oidc</c>: supplies the kubeconfig's ID token, and renews an expired one with the refresh token.
/// Like kubectl, it saves new tokens in the kubeconfig, because many providers accept a refresh token only once.
/// </summary>
/// <param name="file">The kubeconfig that contains the user.</param>
/// <param name="user">The name of the user's entry.</param>
/// <param name="stored">The provider's <c>config</c> when the kubeconfig was read.</param>
internal sealed class OidcProvider(string file, string? user, KubeconfigEntry stored) : ICredentialSource
{
    private const int MaxAnswerBytes = 1024 * 1024;
    private const int FileExists = 17;
    private const int LockAttempts = 100;
    private static readonly TimeSpan LockPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>How long before its expiry an ID token is renewed, as in client-go.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    /// <summary>The lock file that kubectl creates while it writes a kubeconfig.</summary>
    private string LockFile => $"{file}.lock";

    /// <exception cref="FormatException">The auth-provider is not oidc, or its settings are incomplete.</exception>
    public static OidcProvider FromKubeconfig(KubeconfigEntry provider, string? user)
    {
        if (provider.Text("name") is var name and not "oidc")
        {
            var plugin = name switch
            {
                "gcp" => "the exec plugin gke-gcloud-auth-plugin",
                "azure" => "the exec plugin kubelogin",
                _ => "an exec plugin",
            };
            throw new FormatException($"{provider} is \"{name}\", and kubectl has only \"oidc\" since 1.26; use {plugin}");
        }

        return provider.Mapping("config") is { } config && config.Text("idp-issuer-url") is not null && config.Text("client-id") is not null
            ? new OidcProvider(provider.File, user, config)
            : throw new FormatException($"{provider} needs idp-issuer-url and client-id in its config");
    }

    public async Task<ExecCredential> GetAsync(KubernetesClientOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limited = new TimeoutToken(options.PluginTimeout, time, cancellationToken);
        try
        {
            if (Unexpired(stored, time) is { } credential)
                return credential;
            if (stored.Text("refresh-token") is null)
                throw new FormatException("it has neither a valid id-token nor a refresh-token");

            await using var held = await LockAsync(time, limited.Token);
            return await RenewAsync(options, time, limited.Token);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            var why = ex switch
            {
                OperationCanceledException => "the provider did not answer in time",
                HttpRequestException => ex.GetBaseException().Message,
                _ => ex.Message,
            };
            throw new KubernetesTransportException(
                $"The OpenID Connect login of user \"{user}\" in {file} can't be renewed: {why.TrimEnd('.')}. "
                    + "Correct that, or sign in again.",
                ex
            );
        }
    }

    private static ExecCredential? Unexpired(KubeconfigEntry config, TimeProvider time) =>
        config.Text("id-token") is { } token && Credential(token) is var credential && time.GetUtcNow() + Margin < credential.Expires
            ? credential
            : null;

    private static ExecCredential Credential(string token)
    {
        if (BearerTokenValidator.Problem(token) is not null || token.Split('.') is not [_, var payload, _] || !Base64Url.IsValid(payload))
            throw new FormatException("the id-token is not a JSON Web Token");

        var seconds = double.Parse(
            StrictJson.Parse(Base64Url.DecodeFromChars(payload))?["exp"]?.ToString() ?? "0",
            CultureInfo.InvariantCulture
        );
        return new ExecCredential(token, null, null, DateTimeOffset.UnixEpoch.AddSeconds(seconds));
    }

    private static async Task<(HttpStatusCode Status, JsonObject Body)> SendAsync(
        HttpClient http,
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        using var response = await http.SendAsync(request, cancellationToken);
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        return (response.StatusCode, StrictJson.TryParse(body) as JsonObject ?? []);
    }

    /// <summary>
    /// Exchanges the refresh token for new tokens. Like Go's oauth2 package, it first sends the client id and secret as basic
    /// authentication, and then, if the provider refuses that, as form fields.
    /// </summary>
    private static async Task<JsonObject> ExchangeAsync(HttpClient http, KubeconfigEntry config, CancellationToken cancellationToken)
    {
        var address = new Uri($"{config.Text("idp-issuer-url")?.TrimEnd('/')}/.well-known/openid-configuration");
        using var discovery = new HttpRequestMessage(HttpMethod.Get, address);
        var (status, body) = await SendAsync(http, discovery, cancellationToken);
        var endpoint = (string?)body["token_endpoint"]
            ?? throw new FormatException($"{address} answered {(int)status} without a token_endpoint");

        var (id, secret) = (config.Text("client-id"), config.Text("client-secret"));
        var form = new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["grant_type"] = "refresh_token",
            ["refresh_token"] = config.Text("refresh-token"),
        };
        var login = Encoding.UTF8.GetBytes($"{WebUtility.UrlEncode(id)}:{WebUtility.UrlEncode(secret)}");
        (status, body) = await PostAsync(new AuthenticationHeaderValue("Basic", Convert.ToBase64String(login)));
        if (status != HttpStatusCode.OK || body["error"] is not null)
        {
            (form["client_id"], form["client_secret"]) = (id, secret);
            (status, body) = await PostAsync(null);
        }

        return status == HttpStatusCode.OK && body["error"] is null
            ? body
            : throw new FormatException($"the provider answered {(int)status} {body["error"]} {body["error_description"]}".TrimEnd());

        async Task<(HttpStatusCode, JsonObject)> PostAsync(AuthenticationHeaderValue? authorization)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, endpoint);
            request.Headers.Authorization = authorization;
            request.Content = new FormUrlEncodedContent(form.Where(field => field.Value is not null)!);
            return await SendAsync(http, request, cancellationToken);
        }
    }

    private static HttpClient ClientFor(KubeconfigEntry config, KubernetesClientOptions options)
    {
        // Resolve the CA file against the current directory, as client-go does; all other kubeconfig paths are relative to the file.
        var authority = config.Decoded("idp-certificate-authority-data")
            ?? (config.Text("idp-certificate-authority") is { } path ? File.ReadAllText(path) : null);
        var sockets = new SocketsHttpHandler { SslOptions = TrustAnchors.FromPemOrSystem(authority).ClientOptions() };
        return new HttpClient(options.Proxies.Apply(sockets)) { MaxResponseContentBufferSize = MaxAnswerBytes };
    }

    private async Task<ExecCredential> RenewAsync(KubernetesClientOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        // Open the kubeconfig first, so an unwritable file wastes no refresh token. Write in place, to keep its owner, mode and links.
        await using var stream = new FileStream(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var reader = new StreamReader(stream, leaveOpen: true);
        var root = KubeconfigReader.Parse(file, await reader.ReadToEndAsync(cancellationToken));
        var config = root?.Named("users", user, "user")?.Mapping("auth-provider")?.Mapping("config")
            ?? throw new FormatException("it is no longer in the file");

        // Check the ID token again, because another process may have renewed it while this one waited for the lock.
        if (Unexpired(config, time) is { } renewed)
            return renewed;

        using var http = ClientFor(config, options);
        var answer = await ExchangeAsync(http, config, cancellationToken);
        if ((string?)answer["refresh_token"] is { Length: > 0 } next)
            config.Fields["refresh-token"] = next;
        var token = (string?)answer["id_token"]
            ?? throw new FormatException("the provider sent no id_token; the login needs the scope openid");
        var credential = Credential(token);
        config.Fields["id-token"] = token;

        var content = Encoding.UTF8.GetBytes(Yaml.Write(root.Fields));
        stream.Position = 0;
        await stream.WriteAsync(content, CancellationToken.None);
        stream.SetLength(content.Length);
        return credential;
    }

    private async Task<FileStream> LockAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return new FileStream(LockFile, FileMode.CreateNew, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
            }
            catch (IOException e) when (e.HResult == FileExists)
            {
                if (attempt == LockAttempts)
                    throw new IOException($"{LockFile} exists; delete it if no kubectl or cpctl is running", e);
                await Task.Delay(LockPoll, time, cancellationToken);
            }
        }
    }
}
