using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Rollout;

/// <summary>Tracks during a watch whether the operator still updates the ControlPlane's status, to detect a stale status.</summary>
internal sealed class OperatorHeartbeatTracker(StaleStatusGuard check, TimeProvider time)
{
    private OperatorHeartbeat? _first;
    private OperatorHeartbeat? _last;
    private long _since = time.GetTimestamp();

    /// <returns>The given report. Its phase becomes Stalled once no operator has renewed the status for
    /// <see cref="StatusHeartbeatPolicy.Limit"/>, and Pending while it is unknown whether an operator is alive.</returns>
    public async Task<RolloutReport> JudgeAsync(ControlPlane seen, RolloutReport report, CancellationToken cancellationToken)
    {
        var renewal = await check.RenewalAsync(seen, cancellationToken);
        _first ??= renewal;
        if (_last != renewal)
        {
            _last = renewal;
            _since = time.GetTimestamp();
        }

        if (time.GetElapsedTime(_since) >= StatusHeartbeatPolicy.Limit)
            return report with { Phase = RolloutPhase.Stalled, Reason = await check.ExplainAsync(renewal, cancellationToken) };

        return (renewal.At is not null && renewal != _first) || renewal.IsFresh(time.GetUtcNow())
            ? report
            : report with
            {
                Phase = RolloutPhase.Pending,
                Reason = "the status seems to be outdated; waiting for an operator to renew it",
            };
    }
}
