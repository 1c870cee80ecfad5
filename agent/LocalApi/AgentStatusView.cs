using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Agent.LocalApi;

/// <summary>The agent's latest observation and report, for readers on this node.</summary>
/// <param name="status">Returns the status with its current age and failures; null uses the status of the last report.</param>
internal sealed class AgentStatusView(TimeProvider time, Func<ControlPlaneNodeStatus>? status = null)
{
    public const int JournalLines = 20;

    /// <summary>
    /// The age of the last report at which the main loop counts as stalled. An iteration takes seconds, but an image pull can take minutes.
    /// </summary>
    private static readonly TimeSpan Stalled = TimeSpan.FromMinutes(15);

    private volatile NodeReport? _report;
    private long _updated = time.GetTimestamp();

    /// <summary>The agent's last report of the node's status, however old it is.</summary>
    public NodeReport? Report => _report;

    /// <summary>The agent's last report as users see it: facts that have become outdated are shown as unknown.</summary>
    public NodeReport? Current =>
        _report is { } report && status?.Invoke() is { Diagnostics: { } diagnostics } now
            ? report with
            {
                Node = report.Node with { Status = now },
                Etcd = AgentLiveness.IsStale(diagnostics) ? null : report.Etcd,
            }
            : _report;

    public string WhyNoReport =>
        status?.Invoke().Diagnostics?.Failures is [var failure, ..]
            ? $"the agent has not checked the node yet: {failure.Activity} fails: {failure.Error}"
            : "the agent has just started and has not checked the node yet";

    /// <summary>The observed node state from which the last report was built; null while there is no revision to run.</summary>
    public NodeObservation? Observation { get; set; }

    /// <summary>The time since the last report.</summary>
    public TimeSpan Age => time.GetElapsedTime(Interlocked.Read(ref _updated));

    /// <summary>Whether the agent's loop is still iterating.</summary>
    public bool IsAlive => Age < Stalled;

    public void Update(NodeReport report)
    {
        _report = report;
        Interlocked.Exchange(ref _updated, time.GetTimestamp());
    }
}
