using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Decides which node joins the etcd cluster next.</summary>
internal static class MemberJoinPlanner
{
    internal static MembershipStep? Next(ClusterView view, MembershipRequests requests, MemberTimestamps clock, MembershipLimits limits)
    {
        var joining = requests
            .Nodes.Where(w => w is { WantsToJoin: true, WantsToLeave: false } && view.FindByPeerUrl(w.PeerUrl) is null)
            .OrderByDescending(w => clock.SinceFailedJoin(w.PeerUrl))
            .ThenBy(w => w.NodeName, StringComparer.Ordinal)
            .FirstOrDefault();
        if (joining is null)
            return Returning(view, requests);

        if (view.Learners.Any())
            return new MembershipStep.Wait($"{joining.NodeName} joins after the current learner");

        if (view.Voters.FirstOrDefault(m => !m.IsHealthy) is { } unhealthy)
        {
            return new MembershipStep.Wait(
                $"{joining.NodeName} can join when {unhealthy.Info.Display} is healthy ({unhealthy.Problem}), or removed: "
                    + $"`cpctl node replace {unhealthy.Info.Display} {joining.NodeName}` confirms that it does not come back"
            );
        }

        if (Source(view, joining.NodeName) is { } source)
            return source;

        return clock.SinceFailedJoin(joining.PeerUrl) < limits.JoinRetry
            ? new MembershipStep.Wait($"{joining.NodeName} failed to join and will retry in a moment")
            : new MembershipStep.AddLearner(joining.NodeName, joining.PeerUrl);
    }

    /// <summary>
    /// Returns a leadership transfer or a wait if the etcd leader's data differs from other members'; null if a node may join. A new
    /// learner copies the leader's data, which could give wrong data a majority.
    /// </summary>
    private static MembershipStep? Source(ClusterView view, string joining)
    {
        if (view.Leader is not { } leader || !view.IsDiffering(leader))
            return null;

        var right = view.Voters.Where(m => m.IsHealthy && !view.IsDiffering(m)).MaxBy(m => m.Status!.RaftAppliedIndex);
        return right is null
            ? new MembershipStep.Wait(
                $"{joining} can join when the members agree: "
                    + $"{string.Join(", ", view.Differing)} hold different keys (run `cpctl etcd repair`)"
            )
            : new MembershipStep.MoveLeader(
                leader.Id,
                right.Id,
                $"{leader.Info.Display} holds other keys than the majority, and {joining} is joining"
            );
    }

    /// <summary>
    /// Returns a wait step if a node that lost its etcd data can't rejoin until its old member is removed; otherwise null.
    /// </summary>
    private static MembershipStep.Wait? Returning(ClusterView view, MembershipRequests requests)
    {
        var returning = requests.Nodes.FirstOrDefault(w =>
            w is { WantsToJoin: true, WantsToLeave: false }
            && view.FindByPeerUrl(w.PeerUrl) is { IsVoter: true, IsHealthy: false } old
            && old.Id != w.MemberId
        );
        return returning is null ? null : new MembershipStep.Wait($"{returning.NodeName} joins again when its old member has been removed");
    }
}
