using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Usage;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Etcd.Maintenance;

/// <summary>One maintenance round: observe, decide, execute one step and report. Also compares the members' content periodically.</summary>
internal sealed class MaintenanceReconciler(
    EtcdClientPool pool,
    string ownEndpoint,
    MaintenanceReporter reporter,
    MaintenanceOptions options,
    TimeProvider time
)
{
    private const string Comparing = "comparing the etcd members' data";

    private readonly ClusterObserver _observer = new(pool);
    private readonly MaintenanceExecutor _executor = new(pool);
    private readonly GateClient _gate = new(new EtcdGateStore(pool), time);
    private readonly MemberDataHashCollector _hasher = new(pool);
    private readonly TemporaryQuotaPoller _rooms = new(pool, time);
    private readonly MemberLatencyMonitor _latency = new(
        (member, token) => pool.At(member.Info.ClientUrl!).MetricsAsync(LatencyMeter.Prefixes, token),
        // Measure the member's response delays with the network layer's clock, which gRPC's deadlines use too.
        (member, token) => MemberProcessStallProbe.MeasureAsync(pool.At(member.Info.ClientUrl!).StatusAsync, Network.Current.Time, token),
        reporter.MeasuredAsync,
        time
    );
    private readonly DatabaseGrowthMonitor _growth = new(reporter.ForecastAsync, time);
    private readonly Dictionary<ulong, DateTimeOffset> _defragmented = [];
    private readonly Dictionary<ulong, long> _defragmentedTo = [];
    private DateTimeOffset? _compacted;
    private (long First, long Last)? _compactedRevisions;
    private DateTimeOffset? _compared;
    private HashSet<ulong> _comparedMembers = [];
    private bool _differed;
    private int _failedComparisons;

    /// <returns>Whether the next etcd maintenance round should run soon, instead of after the usual interval.</returns>
    internal async Task<bool> RunAsync(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        try
        {
            pool.Refresh();
            if (!await LeadsAsync(controlPlane, cancellationToken))
            {
                // Forget when the members' data was last compared, so that it is compared at once if this node's member leads etcd again.
                _compared = null;
                return false;
            }

            var view = await _observer.ObserveAsync(KnownEtcdEndpoints.Of(nodes, controlPlane), cancellationToken);
            var memory = new MaintenanceHistory(time.GetUtcNow(), _compacted, _defragmented)
            {
                Compacted = _compactedRevisions,
                DefragmentedTo = _defragmentedTo,
            };
            var rules = MaintenanceRules.Of(controlPlane.Spec.Etcd);
            var room = await _rooms.ObserveAsync(view, hasRoom: false, cancellationToken);
            var step = room?.Next(rules.QuotaBytes, memory, time.GetUtcNow())
                ?? MaintenancePlanner.Next(view, rules with { QuotaBytes = room?.Quotas.Values.Min() ?? rules.QuotaBytes }, memory);
            var claim = Defragmentation.ClaimOf(step, view, claimant: ownEndpoint);
            var facts = DisruptionApiInputs.Of(controlPlane, nodes, time.GetUtcNow());
            if (claim is not null && await _gate.AskAsync(claim, view.ClientUrls, facts, cancellationToken) is { IsAllowed: false } refusal)
                step = new MaintenanceStep.Wait($"the defragmentation of {claim.Node} waits: {refusal.Reason}");

            if (!step.IsAction)
            {
                reporter.Idle(step);
                await CompareAsync(view, controlPlane, cancellationToken);
                var mayMove = SlowMemberDetector.IsCalm(controlPlane, nodes);
                if (await _latency.ObserveAsync(view, controlPlane, mayMove, cancellationToken) is not { } move)
                    return step is MaintenanceStep.Wait;
                step = move;
            }

            Task ExecuteAsync() => DoAsync(view, step, controlPlane, cancellationToken);
            await (claim is null ? ExecuteAsync() : _gate.HoldAsync(claim, view.ClientUrls, ExecuteAsync, cancellationToken));
            return true;
        }
        catch (Exception e) when (e is EtcdException or IOException or InvalidDataException)
        {
            // etcd failed, or the etcd client certificate is unusable; the agent may be renewing it right now. The next round retries.
            TrackedWorkAttempt.Fail(e);
        }

        return false;
    }

    /// <summary>Whether this node's member is etcd's leader. Also passes the member's status to the database growth forecast.</summary>
    private async Task<bool> LeadsAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        try
        {
            var status = await pool.At(ownEndpoint).StatusAsync(cancellationToken);
            await _growth.ObserveAsync(pool.At(ownEndpoint), status, controlPlane, cancellationToken);
            return status.IsLeader;
        }
        catch (EtcdException)
        {
            // If this node's etcd member does not answer, treat it as not being etcd's leader.
            return false;
        }
    }

    private async Task DoAsync(ClusterView view, MaintenanceStep step, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();

        // Record the compaction or defragmentation before executing it, so that a step that fails halfway is not retried at once.
        switch (step)
        {
            case MaintenanceStep.Defragment defragment:
                _defragmented[defragment.MemberId] = time.GetUtcNow();
                _defragmentedTo[defragment.MemberId] = _compactedRevisions?.Last ?? 0;
                break;
            case MaintenanceStep.Compact(var revision):
                _compacted = time.GetUtcNow();
                _compactedRevisions = (_compactedRevisions?.First ?? revision, revision);
                break;
            case MaintenanceStep.Disarm:
                _compactedRevisions = null;
                _defragmentedTo.Clear();
                break;
        }

        await _executor.ExecuteAsync(view, step, cancellationToken);
        await reporter.DoneAsync(step, time.GetElapsedTime(started), controlPlane, cancellationToken);
    }

    private async Task CompareAsync(ClusterView view, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();

        // Compare the members' data sooner when a member has gone down or come back: the remaining members may diverge in its absence.
        var answering = view.Voters.Where(voter => voter.IsHealthy).Select(voter => voter.Id).ToHashSet();
        var soon = _differed || _failedComparisons == 1 || !answering.SetEquals(_comparedMembers);

        // Also compare the etcd members' data sooner if the last result was not written to the status, so that the status stays fresh.
        soon |= _failedComparisons == 0 && now - controlPlane.Status?.Etcd?.Comparison?.CheckedAt >= options.CompareInterval * 2;
        if (_compared is { } last && now - last < (soon ? options.CompareRetryInterval : options.CompareInterval))
            return;

        (_compared, _comparedMembers) = (now, answering);
        if (await HashAsync(view, cancellationToken) is { } answer)
        {
            var voters = view.Voters.Select(voter => voter.Info.Display);
            var comparison = answer.After(
                (controlPlane.Status?.Etcd?.Comparison?.Differing ?? []).Intersect(voters, StringComparer.Ordinal)
            );
            _differed = comparison.Differing.Count > 0;
            await reporter.ComparedAsync(comparison, now, controlPlane, cancellationToken);
        }
    }

    /// <summary>
    /// Compares the etcd members' hashes. A second failure in a row is reported as a notice in the status. The exception alone would go
    /// unnoticed: most maintenance rounds compare nothing and succeed, so the controller would look healthy.
    /// </summary>
    private async Task<MemberHashComparison?> HashAsync(ClusterView view, CancellationToken cancellationToken)
    {
        try
        {
            var comparison = await _hasher.CompareAsync(view, cancellationToken);
            _failedComparisons = 0;
            FailureTracker.Current?.Succeeded(Comparing);
            return comparison;
        }
        catch (EtcdException e)
        {
            if (++_failedComparisons > 1)
                FailureTracker.Current?.Notice(Comparing, e, options.CompareInterval * 2);
            throw;
        }
    }
}
