using System.Net.Security;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;

namespace Cpctl.Agent.Observing;

/// <summary>Probes the health endpoints of this node's components.</summary>
public sealed class HealthEndpointProbe : IDisposable
{
    /// <summary>The timeout of one probe. A healthy component answers in milliseconds; a node under load in a second or two.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http;

    public HealthEndpointProbe()
    {
        // The certificates of controller manager and scheduler can't be verified. The probe sends no data and reads only the status code.
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, _, _, _) => true },
        };
        _http = Network.Current.Client(handler, Limit);
    }

    /// <summary>Probes a health endpoint, and returns why it is unhealthy; null if it answers with success.</summary>
    public async Task<string?> FaultAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(url), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return answer.IsSuccessStatusCode ? null : $"{url} answers {(int)answer.StatusCode}";
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return e is TaskCanceledException ? $"{url} does not answer in time" : $"{url} does not answer: {HttpFailure.Reason(e)}";
        }
    }

    public void Dispose() => _http.Dispose();
}
