using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubernetesService;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;

namespace Cpctl.Cluster.Endpoint;

/// <summary>
/// Requests /readyz from an endpoint on a new, anonymous connection and reports why that fails. This tests the route and host name that
/// clients use; <see cref="ApiServerProbe"/> tests a single server, by the Service's name and over pooled connections.
/// </summary>
internal static class ApiEndpointProbe
{
    /// <summary>
    /// The problem reported when this cluster's CA signed the server's certificate, but its SANs lack the probed host. Moving the endpoint
    /// to that host adds it.
    /// </summary>
    public const string NameMissing = "the server's certificate does not include this host";

    public const string Untrusted = "the server has no valid certificate of this cluster's CA";

    /// <summary>The timeout of one probe. It is longer than a resolver's timeout for its first DNS server.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <param name="endpoint">host:port.</param>
    /// <param name="authorities">The cluster's CAs, as PEM.</param>
    public static Task<ApiReachabilityStatus> ProbeAsync(string endpoint, string authorities, CancellationToken cancellationToken) =>
        ProbeAsync(endpoint, authorities, Limit, cancellationToken);

    /// <inheritdoc cref="ProbeAsync(string, string, CancellationToken)"/>
    public static async Task<ApiReachabilityStatus> ProbeAsync(
        string endpoint,
        string authorities,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var result = new ApiReachabilityStatus { Endpoint = endpoint };
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = limit,
        };
        var anchors = TrustAnchors.FromPem(authorities);
        handler.SslOptions = anchors.ClientOptions();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            if (certificate is not X509Certificate2 leaf || !anchors.Trusts(leaf, chain?.ChainPolicy.ExtraStore))
                result.Problem = Untrusted;
            else if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
                result.Problem = NameMissing;
            else
                result.Fingerprint = Convert.ToHexStringLower(SHA256.HashData(leaf.RawDataMemory.Span));
            return result.Problem is null;
        };
        using var http = Network.Current.Client(handler, limit);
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
            return result with { Problem = $"no answer within {limit.Seconds} s" };
        }
    }
}
