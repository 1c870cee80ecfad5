using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Decides which node joins next.</summary>
internal static class JoiningStep
{
    internal static MembershipStep? Next(ClusterView view, MembershipRequests requests, MembershipClock clock, MembershipLimits limits)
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
    /// Blocks a join while the leader's content differs from other members': the learner would copy it, which could give the wrong content
    /// a majority. Null when the leader's content is correct.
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

    /// <summary>Reports a node that lost its data and waits for its old member to be removed.</summary>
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
