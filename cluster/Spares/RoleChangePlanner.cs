using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Spares;

/// <summary>
/// Decides the next change of a node's role. Invariants: no role changes without an etcd quorum; voters leave one at a time, and only if
/// the others keep the quorum; automatic promotions take only healthy workers from the spare pool, one at a time; nothing changes
/// automatically while most nodes look unreachable. Pure.
/// </summary>
internal static class RoleChangePlanner
{
    /// <summary>Automatic replacements pause once this many nodes were lost, or this many promotions failed, within 24 hours.</summary>
    public const int DailyLimit = 3;

    /// <summary>The time limit of a worker's promotion. It is not enforced while the node's etcd learner is still catching up.</summary>
    public static readonly TimeSpan PromotionLimit = TimeSpan.FromMinutes(15);

    public static RoleChangeStep Next(RoleChangePlannerInputs state)
    {
        if (state.Nodes.FirstOrDefault(node => HasItsRole(node, state)) is { } done)
            return new RoleChangeStep.CompleteRoleChange(done);
        if (!state.NeedsEtcd)
            return Misnamed(state) ?? (RoleChangeStep)new RoleChangeStep.Nothing();
        if (!state.View.IsLinearizable)
            return new RoleChangeStep.Wait("no role changes while etcd has no quorum");
        if (state.Members.FirstOrDefault(node => node.Spec is { Role: NodeRoles.ControlPlane, Leave: true }) is { } leaving)
            return new RoleChangeStep.Wait($"{leaving.Metadata.Name} is leaving etcd");

        // Prefer a step that acts over a step that waits: a promotion may be waiting for the removal of a lost etcd member.
        RoleChangeStep?[] steps = [Requested(state), Hold(state) ?? Failed(state) ?? Automatic(state), Promoting(state)];
        return Array.Find(steps, step => step is not (null or RoleChangeStep.Wait))
            ?? Array.Find(steps, step => step is not null)
            ?? new RoleChangeStep.Nothing();
    }

    private static bool HasItsRole(ControlPlaneNode node, RoleChangePlannerInputs state) =>
        node.Spec.Leave != true
        && node.Spec.DesiredRole == node.Spec.Role
        && (
            node.Spec.Role == NodeRoles.Worker
                ? node.Status?.Role == NodeRoles.Worker || !HasChangedRole(node)
                : node.Status is { Role: NodeRoles.ControlPlane, CurrentRevision: not null }
                    && state.MemberOf(node) is { IsVoter: true, IsHealthy: true }
        );

    private static RoleChangeStep? Requested(RoleChangePlannerInputs state) =>
        state.Members.FirstOrDefault(node => node.Spec.DesiredRole == NodeRoles.Worker) is { } node
            ? IfSafe(new(node, "an administrator has asked for it"), state)
            : null;

    private static RoleChangeStep.Wait? Hold(RoleChangePlannerInputs state) =>
        state.MostLookLost ? new("no role changes by itself while most nodes look lost")
        : state.Cluster.Metadata.Annotations?.ContainsKey(WellKnownNames.EjectingAnnotation) == true ? new("the cluster is being ejected")
        : ControlPlaneSizeRules.Check(state.Cluster.Spec).FirstOrDefault() is { } problem ? new($"{problem.Path}: {problem.What}")
        : null;

    /// <summary>
    /// Returns a Wait step that tells the user to remove a demoted node's name or address from spec.certSANs. The node can't renew its
    /// certificates until then, because no worker may get a certificate for an API server's name.
    /// </summary>
    private static RoleChangeStep.Wait? Misnamed(RoleChangePlannerInputs state) =>
        (
            from node in state.Nodes
            where node.Spec.Role == NodeRoles.Worker && HasChangedRole(node)
            from name in state.Cluster.Spec.CertSANs
            where name == node.Spec.Ip || name == node.Metadata.Name
            select new RoleChangeStep.Wait(
                $"worker {node.Metadata.Name} can't renew its certificates until you remove {name} from spec.certSANs"
            )
        ).FirstOrDefault();

    private static bool HasChangedRole(ControlPlaneNode node) =>
        node.Metadata.Annotations?.ContainsKey(WellKnownNames.RoleChangedAnnotation) == true;

    /// <summary>Abandons a promotion whose etcd member will not become a voter, or whose control-plane components do not start.</summary>
    private static RoleChangeStep? Failed(RoleChangePlannerInputs state) =>
        (
            from node in state.Members
            where RoleChangePlannerInputs.IsPromoting(node)
            let isLost = state.LostFor.GetValueOrDefault(node.Metadata.Name!) >= AgentLiveness.Limit
            let isLate = state.PromotingFor.GetValueOrDefault(node.Metadata.Name!) >= PromotionLimit
            let late = $"{GoDuration.Format(PromotionLimit)} after its promotion began"
            let reason = state.MemberOf(node) switch
            {
                { IsVoter: true, IsHealthy: true } => isLate ? $"its control plane does not run {late}" : null,
                { IsVoter: true } or { IsHealthy: true } => null,
                _ when isLost => "it was lost during its promotion",
                _ => isLate ? $"it has no working etcd member {late}" : null,
            }
            where reason is not null
            select IfSafe(new(node, reason) { Fault = ReplacedNode.PromotionFailed }, state)
        ).FirstOrDefault();

    private static RoleChangeStep? Automatic(RoleChangePlannerInputs state) =>
        state.Wanted is not { } wanted ? null
        : Lost(state, wanted) is { } step ? step
        : state.Members.Any(node => node.Spec is { DesiredRole: not null } or { ReplacedBy: not null }) ? null
        : state.Members.Count == wanted.Replicas ? null
        : Unsteady(state) ?? (state.Members.Count < wanted.Replicas ? Grow(state, wanted) : Shrink(state, wanted));

    /// <summary>Demotes an unreachable node before a spare is promoted, because etcd accepts no new member while one is down.</summary>
    private static RoleChangeStep? Lost(RoleChangePlannerInputs state, ControlPlaneSizeSpec wanted)
    {
        var lost = state
            .Members.Where(node => state.LostFor.ContainsKey(node.Metadata.Name!) && AgentLiveness.IsLate(node, state.Now))
            .Where(node => !RoleChangePlannerInputs.IsPromoting(node) || state.MemberOf(node) is { IsVoter: true })
            .MaxBy(node => state.LostFor[node.Metadata.Name!]);
        if (lost?.Metadata.Name is not { } name)
            return null;

        if (RoleChangePlannerInputs.IsEndpoint(lost, state.Cluster))
            return new RoleChangeStep.Wait($"{name} is lost, but the cluster's endpoint is its address (see `cpctl endpoint move`)");

        var hasSuccessor =
            state.Spares.Count > 0
            || state.Members.Count > wanted.Replicas
            || state.Members.Any(node =>
                node != lost && state.MemberOf(node) is not { IsVoter: true } && RoleChangePlannerInputs.IsPromoting(node)
            );
        if (!hasSuccessor)
            return new RoleChangeStep.Wait($"{name} is lost, and NodePool {wanted.SparePool} has no healthy spare to replace it");
        if (!GoDuration.TryParse(wanted.ReplaceAfter, out var after) || state.LostFor[name] < after)
            return new RoleChangeStep.Wait($"{name} is replaced when it has been lost for {wanted.ReplaceAfter}");

        return AtLimit(state, ReplacedNode.Lost) || AtLimit(state, ReplacedNode.PromotionFailed)
            ? new RoleChangeStep.Wait(
                $"{name} is lost, but {DailyLimit} nodes were given up in 24 hours (find the cause, then `cpctl node demote {name}`)"
            )
            : IfSafe(
                new(lost, $"it has been lost for {wanted.ReplaceAfter}") { Pool = wanted.SparePool, Fault = ReplacedNode.Lost },
                state
            );
    }

    private static RoleChangeStep.Wait? Unsteady(RoleChangePlannerInputs state) =>
        state.Members.FirstOrDefault(node => state.MemberOf(node) is not { IsVoter: true, IsHealthy: true }) is { } node
            ? new($"the number of control-plane nodes changes when {node.Metadata.Name} is a healthy voter")
        : state.View.Members.FirstOrDefault(member => member is not { IsVoter: true, IsHealthy: true }) is { } member
            ? new($"the number of control-plane nodes changes when etcd member {member.Info.Display} is a healthy voter, or removed")
        : null;

    private static RoleChangeStep Grow(RoleChangePlannerInputs state, ControlPlaneSizeSpec wanted)
    {
        var (count, spares) = (state.Members.Count, state.Spares);
        var lack = $"the control plane has {count} of {wanted.Replicas} nodes";
        if (spares.Count == 0)
            return new RoleChangeStep.Wait($"{lack}, and NodePool {wanted.SparePool} has no healthy spare");
        if (count == 1 && spares.Count == 1)
            return new RoleChangeStep.Wait($"{lack}, and grows when there are two spares: two voters fail more often than one");
        if (AtLimit(state, ReplacedNode.PromotionFailed))
        {
            return new RoleChangeStep.Wait(
                $"{lack}, but {DailyLimit} promotions failed in 24 hours (find the cause, then `cpctl node promote`)"
            );
        }

        // Prefer a spare in the zone with the fewest control-plane nodes, then one with a known zone, then one without a recent failure.
        var best = spares.MinBy(node =>
            (state.MembersInZoneOf(node), state.ZoneOf(node) is null, state.Replaced.Any(one => one.Name == node.Metadata.Name))
        );
        return new RoleChangeStep.Promote(best!, lack);
    }

    /// <summary>
    /// Demotes a node in the zone with the most control-plane nodes, preferring a former spare, and then one that does not lead etcd.
    /// </summary>
    private static RoleChangeStep Shrink(RoleChangePlannerInputs state, ControlPlaneSizeSpec wanted)
    {
        var surplus = state
            .Members.Reverse()
            .MaxBy(node =>
                (
                    !RoleChangePlannerInputs.IsEndpoint(node, state.Cluster),
                    state.MembersInZoneOf(node),
                    node.Spec.Pool == wanted.SparePool,
                    state.MemberOf(node)!.Id != state.View.Leader?.Id
                )
            );
        return IfSafe(new(surplus!, $"spec.controlPlane.replicas is {wanted.Replicas}") { Pool = wanted.SparePool }, state);
    }

    private static RoleChangeStep.Wait? Promoting(RoleChangePlannerInputs state) =>
        state.Members.FirstOrDefault(RoleChangePlannerInputs.IsPromoting) is { } node
            ? new($"{node.Metadata.Name} is being promoted")
            : null;

    /// <summary>Checks the quorum before a node is told to leave, because that request can't be undone.</summary>
    private static RoleChangeStep IfSafe(RoleChangeStep.Demote step, RoleChangePlannerInputs state) =>
        state.MemberOf(step.Node) is { IsVoter: true } member
        && QuorumRules.MayRemove(state.View, member.Id) is { IsAllowed: false } refusal
            ? new RoleChangeStep.Wait(refusal.Reason)
        : IsTrying(step.Node, state)
            ? new RoleChangeStep.Wait($"{step.Node.Metadata.Name} first finishes revision {step.Node.Spec.TargetRevision}")
        : step;

    /// <summary>A canary that leaves during its trial stops the rollout. The trial has a time limit unless the node waits.</summary>
    private static bool IsTrying(ControlPlaneNode node, RoleChangePlannerInputs state) =>
        node.Status?.Phase != AgentPhases.Waiting
        && RolloutNodeList.Read([node], state.Cluster, state.Now) is [{ IsNew: false, IsBusy: true, IsObserved: true, Reachable: true }];

    private static bool AtLimit(RoleChangePlannerInputs state, string reason) =>
        state.Replaced.Count(one => one.Reason == reason) >= DailyLimit;
}
