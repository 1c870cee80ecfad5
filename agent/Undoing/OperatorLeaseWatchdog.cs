using Cpctl.Agent.Logging;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Undoing;

/// <summary>
/// Watches the operators' Lease after this node has applied a revision, and reverts the revision if no operator is leader for minutes.
/// Otherwise a revision that breaks leader election would be permanent, because no operator could roll out the fix.
/// </summary>
/// <param name="ownRank">This node's zero-based rank among the control-plane nodes.</param>
/// <param name="canWrite">Whether the agent's status updates succeed. If not, a stale Lease is not blamed on the revision.</param>
internal sealed class OperatorLeaseWatchdog(
    IKubernetesClient client,
    AgentStateStore memory,
    RevisionReverter undo,
    Func<int> ownRank,
    Func<bool> canWrite,
    Action wakeUp,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How much longer each node waits than the node before it to revert a revision that breaks the operators' leader election. This gives
    /// the earlier node time to revert and its operator time to acquire the Lease, which together take less than two minutes.
    /// </summary>
    private static readonly TimeSpan Stagger = TimeSpan.FromMinutes(3);

    private LeaderElectionFailureDetector? _deadline;
    private long? _revision;
    private DateTimeOffset? _renewed;
    private long _looked;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("leader-watch", time).RunAsync(CheckAsync, Pause, cancellationToken);

    /// <summary>Checks the operators' lease once, and reverts the node's last revision if no operator has led for too long.</summary>
    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (!memory.State.IsUnconfirmed || memory.State.LastGood is not { } revision)
        {
            _deadline = null;
            return;
        }

        if (_deadline is null || _revision != revision)
        {
            (_deadline, _revision) = (new LeaderElectionFailureDetector(Limit + (Stagger * ownRank())), revision);
            await ObserveAsync(cancellationToken);
            _looked = time.GetTimestamp();
            return;
        }

        var sign = await ObserveAsync(cancellationToken);
        var now = time.GetTimestamp();
        var verdict = _deadline.Observe(sign, time.GetElapsedTime(_looked, now));
        _looked = now;
        if (verdict == LeaderElectionHealth.Leads)
            memory.Update(state => state.LastGood == revision ? state with { IsUnconfirmed = false } : state);
        else if (verdict == LeaderElectionHealth.NobodyLeads)
            GoBack(revision);
    }

    private void GoBack(long revision)
    {
        const string reason = "no operator has led since it was committed here, although the API answers";
        if (undo.Undo(reason) is { } refusal)
        {
            // Log once that the revision can't be reverted, and stop watching: a retry would be refused too.
            AgentLog.NotUndone(logger, revision, reason, refusal);
            memory.Update(state => state.LastGood == revision ? state with { IsUnconfirmed = false } : state);
            return;
        }

        AgentLog.RevisionFailed(logger, revision, reason);
        wakeUp();
    }

    private async Task<OperatorLeaseObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var lease = await client.TryGetAsync(
                ResourceTypes.Leases,
                WellKnownNames.SystemNamespace,
                WellKnownNames.OperatorLease,
                cancellationToken
            );
            var before = _renewed;
            _renewed = lease?.Spec?.RenewTime;
            return _renewed is not null && _renewed != before ? OperatorLeaseObservation.Renewed
                : canWrite() ? OperatorLeaseObservation.Silent
                : OperatorLeaseObservation.Unknown;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            return OperatorLeaseObservation.Unknown;
        }
    }
}
