using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Status;

/// <summary>The problems of the operator in this process. The node's agent fetches them and reports them in the API. Thread-safe.</summary>
/// <param name="node">The name of its node.</param>
public sealed class OperatorProblemTracker(string node, TimeProvider time, ILogger? logger = null)
{
    /// <summary>
    /// How long a newly elected operator may take to write its first status before that counts as a problem. A healthy one is much faster.
    /// </summary>
    private static readonly TimeSpan FirstStatus = TimeSpan.FromSeconds(15);

    private long _ledSince;
    private volatile bool _hasWritten;
    private volatile string? _status;
    private volatile string? _start;

    public string Node => node;

    /// <summary>The failures of the tasks that every operator runs, whether or not it leads.</summary>
    public FailureTracker Failures { get; } = new(time, logger);

    /// <summary>The failures of the controllers that only the leading operator runs. They are cleared when it stops leading.</summary>
    public FailureTracker LeaderFailures { get; } = new(time, logger);

    /// <summary>Why the operator can't take part in leader election; null if it can.</summary>
    public string? StartProblem
    {
        set => _start = value;
    }

    /// <summary>Records that this operator has won the leader election.</summary>
    public void Begins()
    {
        Interlocked.Exchange(ref _ledSince, time.GetTimestamp());
        LeaderFailures.Clear();
        _hasWritten = false;
        _status = null;
    }

    /// <summary>Records a successful write of the ControlPlane's status.</summary>
    public void Written()
    {
        _hasWritten = true;
        _status = null;
    }

    /// <summary>Records a failed write of the ControlPlane's status.</summary>
    public void Refused(string why) => _status = $"the ControlPlane's status can't be written: {why}";

    /// <param name="leads">Whether the operator holds the lease.</param>
    /// <param name="leaseProblem">Why the last read or write of the lease failed; null if it succeeded.</param>
    public OperatorStatus Now(bool leads, string? leaseProblem) =>
        new()
        {
            Leads = leads,
            Failures = [.. Failures.Lasting, .. leads ? LeaderFailures.Lasting : []],
            Problem = _start
                ?? (
                    leaseProblem is not null ? $"the lease can't be held: {leaseProblem}"
                    : leads ? Leading()
                    : null
                ),
        };

    private string? Leading() =>
        _status
        ?? (
            !_hasWritten && time.GetElapsedTime(Interlocked.Read(ref _ledSince)) > FirstStatus
                ? "it has not written the ControlPlane's status yet, because it can't read all objects that it needs"
                : null
        );
}
