using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;

namespace Cpctl.Agent.Reporting;

/// <summary>Fetches the status of this node's operator over loopback.</summary>
/// <param name="isInstalled">Whether the node has applied a revision. A new node starts its operator last.</param>
internal sealed class OperatorProbe(Func<bool> isInstalled) : IDisposable
{
    private static readonly string Url = $"http://127.0.0.1:{ComponentPorts.Operator}/standing";

    private readonly HttpClient _http = Network.Current.Client(new SocketsHttpHandler { UseProxy = false }, TimeSpan.FromSeconds(3));

    /// <summary>Throws only on cancellation. An installed operator that does not answer is reported as a problem.</summary>
    public async Task<OperatorStatus> ProbeAsync(CancellationToken cancellationToken)
    {
        // Decide before the request, because the operator may start and the revision be applied while the request fails.
        var mustAnswer = isInstalled();
        try
        {
            var answer = await _http.GetByteArrayAsync(new Uri(Url), cancellationToken);
            return JsonSerializer.Deserialize(answer, ApiJson.Default.OperatorStatus)
                ?? new OperatorStatus { Problem = "its answer is empty" };
        }
        catch (Exception e)
            when (e is HttpRequestException or JsonException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return new OperatorStatus { Problem = mustAnswer ? $"it does not answer: {HttpFailure.Reason(e)}" : null };
        }
    }

    public void Dispose() => _http.Dispose();
}
