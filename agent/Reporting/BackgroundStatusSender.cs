using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Sends the status whenever it changes, and periodically as a heartbeat. Runs in the background, so that an unresponsive API does not
/// block work on the node, and work that hangs is still reported.
/// </summary>
internal sealed class BackgroundStatusSender(IAgentApi api, FailureTracker failures, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How often the agent checks whether a failure has lasted long enough to report, or its view of the node has become outdated. Both
    /// depend only on time passing, so they must be polled.
    /// </summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long after an API outage the agent withholds failed API requests from the node's status. Within this time each request is
    /// retried, so failures that only the outage caused are never reported.
    /// </summary>
    private static readonly TimeSpan AfterOutage = TimeSpan.FromSeconds(45);

    /// <summary>How long status reports must fail to count as an API outage; long enough to ignore a single lost report.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(25);

    private readonly WakeupSignal _changed = new(time);
    private volatile ObservedNodeStatus? _latest;
    private volatile string? _problem = "no answer yet";
    private (string Fields, long At)? _sent;
    private long? _succeeded;
    private long _workingSince;

    public TimeSpan Heartbeat { get; init; } = AgentLiveness.ControlPlaneHeartbeat;

    /// <summary>
    /// Returns the machine's current status; null while it is unknown. It is read separately from the rest of the node's status, so that it
    /// is still reported when an OS update has broken the container runtime and the node's pods can't be observed.
    /// </summary>
    public Func<MachineStatus?> Machine { get; set; } = () => null;

    /// <summary>Why the last status report failed; null when it succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>The node's status as it would be sent to the API now.</summary>
    public ControlPlaneNodeStatus Current
    {
        get
        {
            var latest = _latest;
            return NodeDiagnosticsBuilder.Of(
                latest is null ? new() : latest.Status with { Machine = Machine() ?? latest.Status.Machine },
                latest is null ? null : time.GetElapsedTime(latest.At),
                [.. (latest?.Ages ?? []).Select(age => age.Status)],
                failures.Lasting,
                _problem is null && time.GetElapsedTime(Interlocked.Read(ref _workingSince)) >= AfterOutage,
                time.GetUtcNow()
            );
        }
    }

    /// <summary>Stores the node's newly observed status, and triggers a report to the API if it has changed significantly.</summary>
    /// <param name="ages">The ages of the facts in the status that were observed earlier than the rest.</param>
    public void Publish(ControlPlaneNodeStatus status, params IReadOnlyList<StatusFieldAge> ages)
    {
        // The reason why a starting component is not ready changes several times a second, so it waits for the next check.
        var urgent = status with { Components = [.. status.Components.Where(component => component.Ready)] };
        var before = _latest;
        var latest = _latest = new ObservedNodeStatus(status, StatusMergePatchBuilder.SignificantFields(urgent), time.GetTimestamp(), ages);
        if (before?.Fields != latest.Fields)
            _changed.Set();
    }

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("node-status", time) { Pause = _changed.PauseAsync }.RunAsync(ReportAsync, cancellationToken);

    /// <summary>Sends the node's status if that is due, and returns the pause before the next check.</summary>
    internal async Task<TimeSpan> ReportAsync(CancellationToken cancellationToken)
    {
        var status = Current;
        if (status.Diagnostics is { ObservedAt: null, Failures.Count: 0 })
            return CheckInterval;

        var fields = StatusMergePatchBuilder.SignificantFields(status);
        if (!api.HasTurn && _sent is { } sent && sent.Fields == fields && time.GetElapsedTime(sent.At) < Heartbeat - (CheckInterval / 2))
            return CheckInterval;

        try
        {
            _sent = null;
            await api.PatchStatusAsync(StatusMergePatchBuilder.Of(status), cancellationToken);
            _sent = (fields, time.GetTimestamp());
            if (_problem is not null && (_succeeded is not { } last || time.GetElapsedTime(last) >= Outage))
                Interlocked.Exchange(ref _workingSince, time.GetTimestamp());
            _succeeded = time.GetTimestamp();
            _problem = null;
            return CheckInterval;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            var problem = ApiRejectionClassifier.Explain(e);
            if (_problem != problem)
                AgentLog.ReportFailed(logger, problem);

            _problem = problem;
            return Retry;
        }
    }

    private sealed record ObservedNodeStatus(ControlPlaneNodeStatus Status, string Fields, long At, IReadOnlyList<StatusFieldAge> Ages);
}
