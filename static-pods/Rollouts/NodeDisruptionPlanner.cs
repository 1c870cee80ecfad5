using System.Globalization;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides which control-plane node may be disrupted. Only one at a time has that permission (the grant). This class renews or releases the
/// grant, then asks <see cref="DisruptionGate"/> whether the next rollout step, restart, reboot or machine configuration may have it. The
/// operator does this on behalf of the agents, so the rule also holds for agents of earlier releases. Pure.
/// </summary>
internal static class NodeDisruptionPlanner
{
    /// <summary>How long the reboot of an unhealthy node may delay a revision that is waiting for that node and might repair it.</summary>
    private static readonly TimeSpan RebootSettles = TimeSpan.FromMinutes(3);

    public static DisruptionDecision Next(RolloutPlannerInputs state)
    {
        var gate = state.Gate with { Record = Tended(state, state.Gate) };
        gate = gate with { Record = Adopted(state, gate) };

        var step = RolloutPlanner.Next(state with { Gate = gate });
        if (step.Claim is { } next)
            gate = gate with { Record = DisruptionGate.Ask(gate, next).Record };

        DisruptionRequest? approved = null;
        var asking = state.Nodes.Where(node => node is { Request: not null, RequestIsAllowed: false, Reachable: true }).ToArray();
        foreach (var node in asking.OrderBy(node => node.Request!.Id, StringComparer.Ordinal))
        {
            var (decision, record) = DisruptionGate.Ask(gate, node.Request!);
            if (decision.IsAllowed && !CanCarryOut(node))
                continue;

            approved = decision.IsAllowed ? node.Request : approved;
            gate = gate with { Record = record };
        }

        var wanted = state
            .Nodes.SelectMany(UnderWay)
            .Concat(asking.Where(CanWait).Select(node => node.Request))
            .Concat(gate.Record.Waiting.Append(gate.Record.Holder).Select(one => one?.Claim).Where(claim => claim?.IsUnreported == true))
            .Append(step.Claim)
            .ToList();
        var pruned = gate.Record with
        {
            Waiting = [.. gate.Record.Waiting.Where(ticket => !ticket.Claim.IsForAgent || wanted.Exists(ticket.Claim.Continues))],
            Overdue = [.. gate.Record.Overdue.Where(claim => wanted.Exists(claim.IsSameRequest))],
        };
        return new(pruned, step, approved, Withdrawn(state));

        bool CanWait(RolloutNode node) => CanCarryOut(node) || gate.Record.Holder is not null;
    }

    /// <summary>
    /// Whether an operation that disrupts a control-plane node is running, queued or about to be requested. Only then does the next
    /// decision need the health of etcd's members.
    /// </summary>
    public static bool IsNeeded(RolloutPlannerInputs state) =>
        !state.Gate.Record.IsEmpty || state.Outdated.Any() || state.Nodes.Any(node => node.Request is not null || UnderWay(node).Any());

    /// <summary>
    /// Whether the node can carry out its pending restart, reboot or machine configuration now. While the node is applying a revision, only
    /// a reboot can proceed.
    /// </summary>
    private static bool CanCarryOut(RolloutNode node) => !node.IsBusy || node.Request!.Operation == DisruptionKinds.Reboot;

    /// <summary>The disruptive operations, such as a reboot, that the node's agent was told to do and has not finished.</summary>
    private static IEnumerable<DisruptionRequest> UnderWay(RolloutNode node)
    {
        if (node is { RequestIsAllowed: true, Request: { } request })
            yield return request;

        if (node is { IsNew: false, IsLeaving: false } && (node.IsBusy || node.IsFallingBack))
            yield return node.RolloutTo(node.Target, stopsEtcd: false);
    }

    /// <summary>
    /// Whether the node's agent can't continue an approved operation, for example because it is unreachable. Whether the node counts as
    /// down then depends on its etcd member's health.
    /// </summary>
    private static bool IsStalled(RolloutNode node, DisruptionRequest claim) =>
        !node.Reachable
        || (node.IsHeldUp && claim.Operation != DisruptionKinds.Reboot)
        || (!node.IsObserved && claim.Operation is DisruptionKinds.Rollout or DisruptionKinds.Restart);

    /// <summary>
    /// Whether the node is online but unhealthy, and a revision that may repair it is waiting for its turn to disrupt a node.
    /// </summary>
    private static bool AwaitsCorrection(RolloutNode node, DisruptionGateState record) =>
        node is { IsObserved: true, IsShuttingDown: false, Ready: false }
        && record.Waiting.Any(ticket => ticket.Claim.Operation == DisruptionKinds.Rollout && ticket.Claim.Node == node.Name);

    private static bool IsFinished(RolloutNode node, DisruptionRequest claim) =>
        claim.Operation == DisruptionKinds.Rollout
            ? long.TryParse(claim.Id, CultureInfo.InvariantCulture, out var revision) && node.Target >= revision
            : node.Finished.Contains((claim.Operation, claim.Id));

    /// <summary>
    /// Renews an agent's permission to disrupt its node while the operation runs, and releases it when the operation has finished. Returns
    /// the state to store. If the operation was cancelled, the permission is left to expire: the agent may have just begun the operation.
    /// </summary>
    private static DisruptionGateState Tended(RolloutPlannerInputs state, DisruptionInputs gate)
    {
        var record = gate.Record;
        if (record.Holder is not { Claim: { IsForAgent: true } claim } held)
            return record;

        if (state.Nodes.FirstOrDefault(other => other.Name == claim.Node) is not { } node)
            return record.Without(claim);

        if (!claim.IsUnreported && !UnderWay(node).Any(claim.Continues))
            return IsFinished(node, claim) ? record.Without(claim) : record;

        if (IsStalled(node, claim))
            return held.IsConfirmed ? record : record.Without(claim);

        var limit = claim.Operation == DisruptionKinds.Reboot && AwaitsCorrection(node, record) ? RebootSettles : state.LongestHold;
        if (held.Held >= limit && !record.IsOverdue(claim))
            record = record with { Overdue = [.. record.Overdue, claim] };

        var renews = held.IsDueForRenewal && !claim.IsUnreported && !DisruptionGate.MustYield(gate with { Record = record }, claim);
        return renews ? record with { Holder = held.Renewed(gate.Now) } : record;
    }

    /// <summary>
    /// Gives the permission to disrupt a node, if it is free, to an operation that already runs without it. Returns the state to store.
    /// This happens when an operator of an earlier release started the operation, or when an unreachable node returns.
    /// </summary>
    private static DisruptionGateState Adopted(RolloutPlannerInputs state, DisruptionInputs gate)
    {
        var work = state
            .Nodes.SelectMany(node => UnderWay(node).Where(claim => IsGoingOn(node, claim)))
            .FirstOrDefault(claim => !gate.Record.IsOverdue(claim) && !DisruptionGate.MustYield(gate, claim));
        return gate.Record.Holder is null && work is not null ? DisruptionGate.Granted(gate, work) : gate.Record;

        static bool IsGoingOn(RolloutNode node, DisruptionRequest claim) =>
            !IsStalled(node, claim) && (claim.Operation == DisruptionKinds.Rollout ? node.IsBusy : CanCarryOut(node));
    }

    /// <summary>
    /// The node whose approved restart or reboot must be revoked; null for none. That is a node whose agent is unreachable while its etcd
    /// member is still healthy. An agent of an earlier release would act on the outdated approval whenever it returns.
    /// </summary>
    private static string? Withdrawn(RolloutPlannerInputs state) =>
        state.Gate.Record.Holder?.Claim is { } claim
        && claim.MemberIn(state.Gate.View) is { IsHealthy: true }
        && state.Nodes.Any(node => node is { Reachable: false, RequestIsAllowed: true } && claim.Continues(node.Request))
            ? claim.Node
            : null;
}

/// <summary>What the operator does next for the control-plane nodes.</summary>
/// <param name="Record">Which operation may disrupt a node, and which are queued. Store it before updating any node.</param>
/// <param name="Step">The rollout's next step.</param>
/// <param name="Approved">The request to write into its node's spec.allowedRestart; null for none.</param>
/// <param name="Withdrawn">The node whose spec.allowedRestart is removed; null for none.</param>
internal sealed record DisruptionDecision(DisruptionGateState Record, RolloutStep Step, DisruptionRequest? Approved, string? Withdrawn)
{
    public bool ChangesNodes => Step is RolloutStep.SetNodeTargetRevision || Approved is not null || Withdrawn is not null;
}
