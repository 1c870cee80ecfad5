using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Access;

namespace Cpctl.StaticPods.ClusterEndpoint;

/// <summary>
/// Asks an endpoint for /readyz on a new connection, without credentials, and says why that fails. It tests the way and the name that
/// clients use; <see cref="ClusterService.ApiServerProbe"/> tests one server, by the service's name and on kept connections.
/// </summary>
internal static class ReachabilityProbe
{
    /// <summary>The server has a certificate of this cluster, so that a move corrects this.</summary>
    public const string NameMissing = "the server's certificate does not include this host";

    public const string Untrusted = "the server has no valid certificate of this cluster's CA";

    /// <summary>Longer than a resolver waits for its first DNS server.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <param name="endpoint">host:port.</param>
    /// <param name="authorities">The cluster's, PEM.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public static async Task<EndpointStatus> AskAsync(string endpoint, string authorities, CancellationToken cancellationToken)
    {
        var result = new EndpointStatus { Endpoint = endpoint };
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = Limit,
        };
        var anchors = TrustAnchors.FromPem(authorities);
        handler.SslOptions = anchors.ClientOptions();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            if (certificate is not X509Certificate2 leaf || !anchors.Vouch(leaf, chain?.ChainPolicy.ExtraStore))
                result.Problem = Untrusted;
            else if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
                result.Problem = NameMissing;
            else
                result.Fingerprint = Convert.ToHexStringLower(SHA256.HashData(leaf.RawDataMemory.Span));
            return result.Problem is null;
        };
        using var http = new HttpClient(handler) { Timeout = Limit };
        try
        {
            using var response = await http.GetAsync(
                new Uri($"https://{endpoint}/readyz"),
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return response.IsSuccessStatusCode ? result : result with { Problem = $"/readyz answers with {(int)response.StatusCode}" };
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException)
        {
            return result with { Problem = result.Problem ?? e.GetBaseException().Message };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return result with { Problem = $"no answer within {Limit.Seconds} s" };
        }
    }
}
