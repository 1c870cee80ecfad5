using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// One membership round: observe, decide, execute one step and report. Keeps state between rounds while the operator leads.
/// </summary>
internal sealed class MembershipRound(
    IKubernetesClient client,
    EventRecorder events,
    EtcdClientPool pool,
    MembershipLimits limits,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>Short timeouts, which bound how long a powered-off node delays a round.</summary>
    internal static readonly EtcdTimeouts Timeouts = new() { Connect = TimeSpan.FromSeconds(1), Read = TimeSpan.FromSeconds(2) };

    /// <summary>
    /// How long after a promotion no learner is added. etcd refuses one until all voters have been connected for five seconds, and each
    /// attempt makes every member hash its database.
    /// </summary>
    private static readonly TimeSpan AfterPromotion = TimeSpan.FromSeconds(4.5);

    private readonly ClusterObserver _observer = new(pool);
    private readonly ClusterEpochProbe _epochProbe = new(pool, time);
    private readonly MembershipExecutor _executor = new(pool, time);
    private readonly MemberDataHashCollector _hasher = new(pool);
    private readonly EtcdDowngradeDetector _downgrade = new(pool, time);
    private readonly MemberStateTracker _history = new(time);
    private readonly MembershipReporter _reporter = new(client, events, time, logger);
    private readonly GateClient _gate = new(new EtcdGateStore(pool), time);
    private long? _promotedAt;

    /// <summary>How long the next learner still has to wait; not positive if it need not.</summary>
    internal TimeSpan LearnerDelay => _promotedAt is { } promoted ? AfterPromotion - time.GetElapsedTime(promoted) : TimeSpan.Zero;

    internal async Task<MembershipReconcileResult> RunAsync(
        ControlPlane? controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        ReleaseVersion? release,
        CancellationToken cancellationToken
    )
    {
        if (controlPlane is null)
            return MembershipReconcileResult.Settled;

        ClusterView view;
        try
        {
            var known = controlPlane.Status?.Etcd;
            ulong? own = MemberId.TryParse(known?.ClusterId, out var id) ? id : null;
            var (choice, seen) = await _epochProbe.ObserveAsync(
                _observer,
                KnownEtcdEndpoints.Of(nodes, controlPlane),
                own,
                known?.Epoch ?? 1,
                cancellationToken
            );
            if (own is not null && choice.ClusterId != own)
            {
                // Change no member: this operator reads its ControlPlaneNodes from an old etcd cluster, which a recovery has replaced.
                _reporter.Waiting($"a cluster of a later epoch, {choice.Epoch}, has taken over: this node yields to it");
                return MembershipReconcileResult.Pending;
            }

            view = seen.WithPublishedStatus(known);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            // The agent may be renewing the etcd client certificate right now, so wait for the next round.
            _reporter.Waiting($"the etcd client certificate can't be used: {e.Message}");
            TrackedWorkAttempt.Fail($"status.etcd is outdated, because the etcd client certificate can't be used: {e.Message}");
            return MembershipReconcileResult.Pending;
        }

        await _reporter.ConfirmAsync(view, controlPlane, cancellationToken);
        var requests = MemberRequestReader.Read(nodes, view) with { Release = release };
        if (view.Voters.Any(voter => !voter.IsHealthy && requests.Of(voter, view) is null))
            requests = requests with { MayLackNodes = await MayLackNodesAsync(cancellationToken) };
        view = view with { SetByHand = ManualEtcdChangesRule.Of(view, requests, await _downgrade.ObserveAsync(view, cancellationToken)) };
        var clock = _history.Observe(view, requests);
        var step = MembershipPlanner.Next(view, requests, clock, limits);
        if (step is MembershipStep.AddLearner && _promotedAt is not null)
        {
            await _reporter.StatusAsync(view, step, controlPlane, nodes, cancellationToken);
            if (LearnerDelay > TimeSpan.Zero)
                return MembershipReconcileResult.LearnerDelayed;
            _promotedAt = null;
        }

        if (step is MembershipStep.AddLearner)
        {
            // Compare the members' data, then observe them again: the comparison can take minutes, and a member may go down meanwhile.
            var differing = await DifferingAsync(view, cancellationToken) is { Count: > 0 } found ? found : view.Differing;
            view = (await _observer.ObserveAsync(view.ClientUrls, cancellationToken)) with
            {
                Differing = differing,
                SetByHand = view.SetByHand,
            };
            step = MembershipPlanner.Next(view, requests, clock, limits);
        }

        var facts = DisruptionApiInputs.Of(controlPlane, nodes, time.GetUtcNow());
        if (step is MembershipStep.Promote(_, var learner) && await PromotionHoldAsync(learner, view, facts, cancellationToken) is { } hold)
            step = MembershipPlanner.Next(view, requests with { PromotionHold = hold }, clock, limits);

        var claim = MemberRemovalPlanner.ClaimOf(step, view);
        if (claim is not null && await _gate.AskAsync(claim, view.ClientUrls, facts, cancellationToken) is { IsAllowed: false } refusal)
            step = new MembershipStep.Wait($"the removal of {claim.Node} waits: {refusal.Reason}");

        // A promotion does not wait for a write of the status: the next round follows at once, and reports the new voter.
        var isPromotion = step is MembershipStep.Promote;
        if (isPromotion && await DoAsync(view, step, claim, controlPlane, cancellationToken) == MembershipReconcileResult.Changed)
            return MembershipReconcileResult.Changed;

        await _reporter.StatusAsync(view, step, controlPlane, nodes, cancellationToken);
        switch (step)
        {
            case MembershipStep.Nothing:
                _reporter.Settled();
                return MembershipReconcileResult.Settled;
            case MembershipStep.Wait wait:
                _reporter.Waiting(wait.Reason);
                return MembershipReconcileResult.Pending;
            default:
                return isPromotion ? MembershipReconcileResult.Pending : await DoAsync(view, step, claim, controlPlane, cancellationToken);
        }
    }

    private async Task<string?> PromotionHoldAsync(
        string learner,
        ClusterView view,
        DisruptionApiInputs facts,
        CancellationToken cancellationToken
    )
    {
        // Under an alarm, etcd may refuse reads, and nobody can confirm a grant.
        var reading = await _gate.ReadAsync(view.Leader!.Info.ClientUrls, cancellationToken);
        return reading.Problem is { } problem && view.Alarms.Count == 0 ? $"the grant can't be read: {problem}"
            : DisruptionGate.MayGoDown(reading.Record, facts, learner) ? "its machine may be about to reboot"
            : null;
    }

    private async Task<bool> MayLackNodesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await NodeCrdAge.AgeAsync(client, time, cancellationToken) < NodeCrdAge.Complete;
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            // If the CRD's age is unknown, assume that ControlPlaneNodes are missing, so that no member is removed on a guess.
            TrackedWorkAttempt.Fail(e);
            return true;
        }
    }

    /// <summary>
    /// Compares the members' data right before a join: a learner copies etcd's leader, and the last comparison is minutes old.
    /// </summary>
    /// <returns>Null when the comparison fails; a member that hashes too slowly must not block a join.</returns>
    private async Task<IReadOnlyList<string>?> DifferingAsync(ClusterView view, CancellationToken cancellationToken)
    {
        try
        {
            return (await _hasher.CompareAsync(view, cancellationToken))?.Differing;
        }
        catch (EtcdException)
        {
            return null;
        }
    }

    private async Task<MembershipReconcileResult> DoAsync(
        ClusterView view,
        MembershipStep step,
        DisruptionRequest? claim,
        ControlPlane controlPlane,
        CancellationToken cancellationToken
    )
    {
        try
        {
            _reporter.Starting(step);
            Task ExecuteAsync() => _executor.ExecuteAsync(view, step, cancellationToken);
            await (
                claim is null
                    ? ExecuteAsync()
                    : _gate.HoldAsync(
                        claim,
                        [.. view.ClientUrls.Except(claim.MemberIn(view)!.Info.ClientUrls)],
                        ExecuteAsync,
                        cancellationToken
                    )
            );
        }
        catch (EtcdException e)
        {
            _reporter.Refused(step, e);
            return MembershipReconcileResult.Pending;
        }
        finally
        {
            // Record these after an error too, because etcd may have made the change and lost the answer.
            if (step is MembershipStep.Promote)
                _promotedAt = time.GetTimestamp();
            if (step is MembershipStep.RemoveStaleLearner stale)
                _history.JoinFailed(view.Find(stale.MemberId)!.Info.PeerUrls);
        }

        await _reporter.DoneAsync(step, controlPlane, cancellationToken);
        return MembershipReconcileResult.Changed;
    }
}

/// <summary>The result of a membership round, which decides how soon the next round runs.</summary>
internal enum MembershipReconcileResult
{
    /// <summary>etcd's member list needs no change.</summary>
    Settled,

    /// <summary>An etcd membership change has to wait, so the next round runs soon.</summary>
    Pending,

    /// <summary>etcd would refuse the next learner, so the next round runs after <see cref="MembershipRound.LearnerDelay"/>.</summary>
    LearnerDelayed,

    /// <summary>An etcd membership change was made, so the next round runs at once.</summary>
    Changed,
}
