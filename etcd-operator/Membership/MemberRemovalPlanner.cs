using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Decides which voter to remove: the temporary bootstrap member, the member of a leaving node, or one whose node or data is gone.
/// </summary>
internal static class MemberRemovalPlanner
{
    internal static MembershipStep? Next(ClusterView view, MembershipRequests requests, MemberTimestamps clock, MembershipLimits limits)
    {
        MembershipStep? wait = null;
        foreach (var member in view.Voters.OrderBy(m => m.IsHealthy).ThenBy(m => m.Id))
        {
            if (ReasonToLeave(member, view, requests, clock, limits) is not { } reason)
                continue;

            var step = Remove(view, requests, member, reason);
            if (step is not MembershipStep.Wait && Drains(member, view, requests, clock, limits) is { } drains)
                step = drains;

            if (step is not MembershipStep.Wait)
                return step;

            wait ??= step;
        }

        return wait ?? FromBootstrap(view);
    }

    /// <summary>
    /// Returns the step that moves etcd's leadership off the temporary bootstrap member as soon as another voter can lead; otherwise null.
    /// At that stage the API server still writes directly to the leader, so a write during the transfer is rejected at once. Later, a write
    /// could go through a follower, be lost in the transfer, and fail only after seven seconds.
    /// </summary>
    private static MembershipStep.MoveLeader? FromBootstrap(ClusterView view) =>
        view.Leader is { } leader && IsBootstrap(leader) && view.SuccessorOf(leader.Id) is { } successor
            ? new(leader.Id, successor.Id, "the temporary member leaves soon")
            : null;

    private static string? ReasonToLeave(
        ObservedMember member,
        ClusterView view,
        MembershipRequests requests,
        MemberTimestamps clock,
        MembershipLimits limits
    )
    {
        if (IsBootstrap(member))
            return requests.BootstrapMayGo ? "the temporary member is no longer needed" : null;

        var request = requests.Of(member, view);
        if (request is { WantsToLeave: true })
            return $"{request.NodeName} leaves the cluster";

        if (member.IsHealthy)
            return null;

        var unhealthy = clock.UnhealthyFor(member.Id);
        return request switch
        {
            // Remove a member whose ControlPlaneNode is missing, unless all are missing: then the objects were lost, not the machines.
            null when unhealthy >= limits.MissingNodeTimeout && requests is { Nodes.Count: > 0, MayLackNodes: false } =>
                "its node no longer exists",
            { WantsToJoin: true } when request.MemberId != member.Id && unhealthy >= limits.ArchivedDataTimeout =>
                $"{request.NodeName} came back without its data and joins again",
            _ => null,
        };
    }

    /// <summary>
    /// Returns a wait step, for a limited time, while a leaving node's API server still runs; otherwise null. If the node's etcd member
    /// were removed first, the API server would keep running without answering, and its clients would hang until they time out.
    /// </summary>
    private static MembershipStep.Wait? Drains(
        ObservedMember member,
        ClusterView view,
        MembershipRequests requests,
        MemberTimestamps clock,
        MembershipLimits limits
    ) =>
        member.IsHealthy && requests.Of(member, view) is { StillServes: true } request && clock.DrainingFor(member.Id) < limits.Drain
            ? new MembershipStep.Wait($"the API server of {request.NodeName} must stop before its etcd member is removed")
            : null;

    private static MembershipStep Remove(ClusterView view, MembershipRequests requests, ObservedMember member, string reason)
    {
        if (QuorumRules.MayRemove(view, member.Id) is { IsAllowed: false } refusal)
            return new MembershipStep.Wait($"{refusal.Reason} ({reason})");

        if (view.Leader?.Id != member.Id)
            return new MembershipStep.RemoveVoter(member.Id, member.Info.Display, reason);

        // Prefer a new etcd leader that is not about to leave too.
        var leaving = view.Voters.Where(m => IsBootstrap(m) || requests.Of(m, view) is { WantsToLeave: true }).Select(m => m.Id).ToArray();
        var successor = view.SuccessorOf(member.Id, leaving) ?? view.SuccessorOf(member.Id);
        return successor is null
            ? new MembershipStep.Wait($"no other member can take over leadership from {member.Info.Display}")
            : new MembershipStep.MoveLeader(member.Id, successor.Id, reason);
    }

    /// <summary>
    /// Builds the request for permission to disrupt a node, which the removal of a voter needs; null for other steps. Also null for the
    /// temporary bootstrap member, which is removed before any other operation can run.
    /// </summary>
    internal static DisruptionRequest? ClaimOf(MembershipStep step, ClusterView view) =>
        step is MembershipStep.RemoveVoter remove && view.Find(remove.MemberId) is { } member && !IsBootstrap(member)
            ? DisruptionRequest.Of(member, DisruptionKinds.Removal)
            : null;

    internal static bool IsBootstrap(ObservedMember member) =>
        string.Equals(member.Info.Name, MembershipRequests.BootstrapName, StringComparison.Ordinal);
}
