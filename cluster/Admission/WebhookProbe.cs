using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Credentials;

namespace Cpctl.Cluster.Admission;

/// <summary>
/// Connects to a webhook as the API server on this node does: at its URL or its Service's cluster IP, and with its CA. Checking the
/// Service's endpoints is not enough, because restored ones list pods that no longer exist.
/// </summary>
internal static class WebhookProbe
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <param name="config">The webhook's clientConfig.</param>
    /// <returns>Why the webhook's server does not answer; null if it does.</returns>
    public static async Task<string?> FaultAsync(IKubernetesClient client, JsonNode config, CancellationToken cancellationToken)
    {
        try
        {
            using var request = await RequestAsync(client, config, cancellationToken);
            using var handler = new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                SslOptions = TrustAnchors.FromPemOrSystem(RemoteCredentialCheck.Decode((string?)config["caBundle"])).ClientOptions(),
            };
            using var http = Network.Current.Client(handler, Limit);
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);

            // Only 502, 503 and 504 count as a dead webhook: they come from a load balancer without a backend, not from a live webhook.
            return response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
                ? $"it answers with {(int)response.StatusCode}"
                : null;
        }
        catch (Exception e) when (e is HttpRequestException or UriFormatException or CryptographicException or KubernetesApiException)
        {
            return e.GetBaseException().Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no answer within {Limit.Seconds} s";
        }
    }

    private static async Task<HttpRequestMessage> RequestAsync(
        IKubernetesClient client,
        JsonNode config,
        CancellationToken cancellationToken
    )
    {
        if (config["service"] is not { } service)
            return new(HttpMethod.Get, new Uri(new Uri($"{config["url"]}"), "/"));
        var (name, ns) = ($"{service["name"]}", $"{service["namespace"]}");
        var path = $"/api/v1/namespaces/{Uri.EscapeDataString(ns)}/services/{Uri.EscapeDataString(name)}";
        var spec = (await client.GetObjectAsync(path, cancellationToken))["spec"];
        var address = new UriBuilder(Uri.UriSchemeHttps, $"{spec?["externalName"] ?? spec?["clusterIP"]}", (int?)service["port"] ?? 443);
        return new(HttpMethod.Get, address.Uri) { Headers = { Host = $"{name}.{ns}.svc" } };
    }
}
