using Cpctl.Agent.Planning;
using Cpctl.Cluster.Status;

namespace Cpctl.Agent.LocalApi;

/// <summary>The agent's latest observation and report, for readers on this node.</summary>
internal sealed class LocalView(TimeProvider time)
{
    public const int JournalLines = 20;

    /// <summary>
    /// The age of the last report at which the main loop counts as stalled. An iteration takes seconds, but an image pull can take minutes.
    /// </summary>
    private static readonly TimeSpan Stalled = TimeSpan.FromMinutes(15);

    private volatile NodeReport? _report;
    private long _updated = time.GetTimestamp();

    public NodeReport? Report => _report;

    /// <summary>The observation behind the report; null while there is no revision to run.</summary>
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
