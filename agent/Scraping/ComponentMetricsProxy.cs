using System.Net.Security;
using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cpctl.Agent.Scraping;

/// <summary>Proxies the metrics that the node's components serve on loopback. Streams them, because they can be many megabytes.</summary>
internal sealed class ComponentMetricsProxy : IDisposable
{
    /// <summary>Request headers that are forwarded, so that Prometheus negotiates format and compression with the component.</summary>
    private static readonly string[] PassedOn = ["Accept", "Accept-Encoding"];

    private readonly HttpClient _http;

    /// <param name="tls">Provides the agent's certificate, because controller manager and scheduler require authentication.</param>
    public ComponentMetricsProxy(MetricsPortTls tls) =>
        _http = Network.Current.Client(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,

                // Reconnect periodically to present the agent's renewed certificate: an open connection keeps the old one, which expires.
                PooledConnectionLifetime = TimeSpan.FromMinutes(5),
                SslOptions = new SslClientAuthenticationOptions
                {
                    // The components' certificates can't be verified, and no secret is sent to them.
                    RemoteCertificateValidationCallback = (_, _, _, _) => true,
                    LocalCertificateSelectionCallback = (_, _, _, _, _) => tls.Own().TargetCertificate,
                },
            },
            Timeout.InfiniteTimeSpan
        );

    /// <summary>The maximum size of a component's response; a longer one is aborted.</summary>
    internal long MaxBytes { get; init; } = 64 << 20;

    /// <summary>The URL of each component's metrics, by request path.</summary>
    public static IReadOnlyDictionary<string, Uri> Sources { get; } =
        new Dictionary<string, Uri>(StringComparer.Ordinal)
        {
            ["/metrics/operator"] = Loopback("http", ComponentPorts.Operator),
            [$"/metrics/{ComponentNames.Etcd}"] = Loopback("http", ComponentPorts.EtcdMetrics),
            [$"/metrics/{ComponentNames.ControllerManager}"] = Loopback("https", ComponentPorts.ControllerManager),
            [$"/metrics/{ComponentNames.Scheduler}"] = Loopback("https", ComponentPorts.Scheduler),
        };

    /// <param name="context">The client's request and the response to it.</param>
    /// <returns>An error reply if the component returned no metrics; null once the response has been sent.</returns>
    /// <exception cref="IOException">The transfer was aborted. The client detects this from the missing last chunk.</exception>
    public async Task<HttpReply?> CopyAsync(Uri source, IFeatureCollection context, CancellationToken cancellationToken)
    {
        var request = context.GetRequiredFeature<IHttpRequestFeature>();
        using var question = new HttpRequestMessage(HttpMethod.Get, source);
        foreach (var name in PassedOn)
        {
            if (request.Headers.TryGetValue(name, out var value))
                question.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        HttpResponseMessage answer;
        try
        {
            answer = await _http.SendAsync(question, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        }
        catch (HttpRequestException e)
        {
            return HttpReply.Text(502, $"{source} does not answer: {HttpFailure.Reason(e)}");
        }

        using (answer)
        {
            if (!answer.IsSuccessStatusCode)
                return HttpReply.Text(502, $"{source} answers {(int)answer.StatusCode}");

            await using var body = await answer.Content.ReadAsStreamAsync(cancellationToken);
            var headers = context.GetRequiredFeature<IHttpResponseFeature>().Headers;
            headers.ContentType = answer.Content.Headers.ContentType?.ToString();
            headers.ContentEncoding = answer.Content.Headers.ContentEncoding.ToArray();
            var client = context.GetRequiredFeature<IHttpResponseBodyFeature>().Stream;
            await client.FlushAsync(cancellationToken);
            await CopyAsync(body, client, cancellationToken);
            return null;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task CopyAsync(Stream body, Stream client, CancellationToken cancellationToken)
    {
        var buffer = new byte[16 * 1024];
        var total = 0L;
        while (await body.ReadAsync(buffer, cancellationToken) is > 0 and var read)
        {
            total += read;
            if (total > MaxBytes)
                throw new IOException($"metrics of more than {MaxBytes} bytes are not passed on");

            await client.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
        }
    }

    private static Uri Loopback(string scheme, int port) => new($"{scheme}://127.0.0.1:{port}/metrics");
}
