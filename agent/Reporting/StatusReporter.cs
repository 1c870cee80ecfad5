using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Sends the status whenever it changes, and periodically as a heartbeat. Runs in the background, so that an unresponsive API does not
/// block work on the node.
/// </summary>
internal sealed class StatusReporter(IAgentApi api, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly Wakeup _changed = new(time);
    private volatile ControlPlaneNodeStatus? _latest;
    private volatile string? _problem = "no answer yet";

    /// <summary>Why the last status report failed; null when it succeeded.</summary>
    public string? Problem => _problem;

    public void Publish(ControlPlaneNodeStatus status)
    {
        var before = _latest;
        _latest = status;
        if (before is null || StatusPatch.SignificantFields(before) != StatusPatch.SignificantFields(status))
            _changed.Set();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _changed.PauseAsync(_problem is null || _latest is null ? Heartbeat : Retry, cancellationToken);
            if (_latest is { } status)
                await SendAsync(status, cancellationToken);
        }
    }

    private async Task SendAsync(ControlPlaneNodeStatus status, CancellationToken cancellationToken)
    {
        try
        {
            await api.PatchStatusAsync(StatusPatch.Of(status with { LastHeartbeat = time.GetUtcNow() }), cancellationToken);
            _problem = null;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            var problem = RefusalClassifier.Explain(e);
            if (_problem != problem)
                AgentLog.ReportFailed(logger, problem);

            _problem = problem;
        }
    }
}
