using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Decides the next change of the member list. Invariants: at most one learner; a learner is added only while every voter is healthy; after
/// every step the healthy voters still form a quorum; nothing is decided from a list that no quorum confirmed.
/// </summary>
internal static class MembershipPlanner
{
    public static MembershipStep Next(
        ClusterView view,
        MembershipRequests requests,
        MemberTimestamps clock,
        MembershipLimits? limits = null
    )
    {
        limits ??= MembershipLimits.Default;
        if (!view.IsLinearizable)
            return new MembershipStep.Wait($"no quorum answers: {view.Problem ?? "no member was reached"}");

        if (view.HealthyVoters < view.Quorum)
            return new MembershipStep.Wait($"{view.HealthyVoters} voters are healthy, {view.Quorum} are needed");

        if (view.Leader is null)
            return new MembershipStep.Wait("the cluster has no leader at the moment");

        // Handle learners first, as they block joins and rollouts. A slow learner does not delay a removal, and a blocked removal does
        // not delay a join.
        var learner = LearnerPlanner.Next(view, requests, clock, limits);
        if (learner is not (null or MembershipStep.Wait))
            return learner;

        // A member with an outdated peer URL counts as down, so fix the URL before any removal or join.
        var moved = PeerUrlPlanner.Next(view, requests);
        if (moved is not (null or MembershipStep.Wait))
            return moved;

        var leaving = MemberRemovalPlanner.Next(view, requests, clock, limits);
        if (leaving is not (null or MembershipStep.Wait))
            return leaving;

        var downgrade = DowngradePlanner.Next(view, requests.Release);
        if (downgrade is not (null or MembershipStep.Wait))
            return downgrade;

        var joining = MemberJoinPlanner.Next(view, requests, clock, limits);
        return joining is MembershipStep.AddLearner add
            ? DowngradePlanner.Before(add, view, requests.Release)
            : learner ?? moved ?? leaving ?? joining ?? downgrade ?? new MembershipStep.Nothing();
    }
}
