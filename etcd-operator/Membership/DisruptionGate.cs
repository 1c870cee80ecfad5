using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Decides which operation may disrupt a control-plane node. Only one operation has that permission (the grant) at a time, and its node
/// counts as down. An operation may stop an etcd member only while the other members keep the quorum. A grant that blocks more urgent work
/// is not renewed. Pure. See docs/decisions/one-gate.md.
/// </summary>
public static class DisruptionGate
{
    /// <summary>The priority of a request to disrupt a node, lowest first. The most urgent waiting request goes next.</summary>
    private enum DisruptionPriority
    {
        Overdue,
        Routine,
        Recovery,
        MemberIsDown,
    }

    /// <summary>Decides whether an operation may disrupt its control-plane node now.</summary>
    public static GateDecision Decide(DisruptionInputs state, DisruptionRequest claim)
    {
        if (!NeedsGrant(state, claim))
            return RemovalOfDownMember(state, claim);

        var holder = state.Record.Holder?.Claim;
        var holds = claim.Continues(holder);
        if (holder is not null && !holds && !Supersedes(claim, holder))
            return GateDecision.Refuse($"{holder.Node} holds the grant for {holder.Reason}", DisruptionBlocker.GrantHeld);

        return (!holds || state.Record.IsOverdue(claim)) && Ahead(state, claim, UrgencyOf(state, claim)) is { } first
            ? GateDecision.Refuse($"{first.Node} goes first, for {first.Reason}", DisruptionBlocker.GrantHeld)
            : ByQuorum(state, claim);
    }

    /// <summary>
    /// Decides whether an operation may disrupt its node. Also returns the state to store, which lists the operation as approved or
    /// waiting.
    /// </summary>
    public static (GateDecision Decision, DisruptionGateState Record) Ask(DisruptionInputs state, DisruptionRequest claim)
    {
        var decision = Decide(state, claim);
        return (
            decision,
            !NeedsGrant(state, claim) ? state.Record.Without(claim)
            : decision.IsAllowed ? Granted(state, claim)
            : Refused(state, claim, decision)
        );
    }

    /// <summary>
    /// Returns the state to store when the operation gets, or renews, the permission to disrupt its node. The caller must have checked that
    /// this is allowed.
    /// </summary>
    public static DisruptionGateState Granted(DisruptionInputs state, DisruptionRequest claim) =>
        state.Record.Without(claim) with
        {
            Holder =
                state.Record.Holder is { } held && claim.IsSameRequest(held.Claim)
                    ? held.Renewed(state.Now)
                    : DisruptionQueueEntry.Of(claim, state.Now),
        };

    /// <summary>
    /// Whether the running operation's permission to disrupt its node must be left to expire, because more urgent work waits. Rollouts and
    /// restarts always yield, because agents ask again before they stop etcd. A reboot or a test of a machine configuration yields if its
    /// start was refused. If it may have started, it yields only to work on a node whose etcd member is down.
    /// </summary>
    public static bool MustYield(DisruptionInputs state, DisruptionRequest holder)
    {
        var urgency = UrgencyOf(state, holder);
        var isRefused = state.Record.Waiting.Any(ticket => holder.Continues(ticket.Claim));
        var canPause = isRefused || holder.Operation is DisruptionKinds.Rollout or DisruptionKinds.Restart;
        return BlocksOwnRevision(state, holder)
            || Ahead(state, holder, urgency == DisruptionPriority.Routine && !canPause ? DisruptionPriority.Recovery : urgency) is not null;
    }

    /// <summary>
    /// Whether a node's machine may go down at any moment. A learner may reboot without regard to the quorum, so it must not be promoted
    /// then. The grant alone does not tell: it lasts until the node votes again, but its agent confirms it only before the reboot.
    /// </summary>
    internal static bool MayGoDown(DisruptionGateState record, DisruptionApiInputs facts, string node) =>
        facts.ShuttingDown.Contains(node, StringComparer.Ordinal)
        || (
            record.WithoutExpired().Holder is { Claim.Operation: DisruptionKinds.Reboot or DisruptionKinds.MachineTrial } holder
            && holder.Claim.Node == node
            && (holder.IsConfirmed || holder.Renewals == 0)
        );

    /// <summary>
    /// Whether a restart holds the permission to disrupt a node while a rollout to the same node waits. That could deadlock: a restart
    /// proceeds only on a healthy node, and the node may need the rollout to become healthy. A restart that is under way is not affected,
    /// because its agent renews the permission itself.
    /// </summary>
    private static bool BlocksOwnRevision(DisruptionInputs state, DisruptionRequest holder) =>
        holder.Operation == DisruptionKinds.Restart
        && state.Record.Waiting.Any(ticket =>
            ticket is { IsQueued: true, Claim.Operation: DisruptionKinds.Rollout } && ticket.Claim.Node == holder.Node
        );

    /// <summary>
    /// Whether the operation needs permission to disrupt its node. Removing an etcd member that is down needs none, because no other work
    /// may delay the replacement of a lost member.
    /// </summary>
    private static bool NeedsGrant(DisruptionInputs state, DisruptionRequest claim) =>
        claim.Operation != DisruptionKinds.Removal || !state.View.IsLinearizable || claim.MemberIn(state.View) is { IsHealthy: true };

    /// <summary>
    /// A voter that is down may return in seconds, and its vote is needed if another one is about to go. Its removal waits for that reboot
    /// if the rest would have no quorum during it.
    /// </summary>
    private static GateDecision RemovalOfDownMember(DisruptionInputs state, DisruptionRequest claim)
    {
        var member = claim.MemberIn(state.View);
        var rest = state.View.Voters.Where(voter => voter != member).ToList();
        var going = rest.FindAll(voter => voter.IsHealthy && MayGoDown(state.Record, state.Facts, voter.Info.Name));
        var staying = rest.Count(voter => voter.IsHealthy) - going.Count;
        return member is { IsVoter: true } && going is [var first, ..] && staying < ClusterView.QuorumOf(rest.Count)
            ? GateDecision.Refuse($"{first.Info.Name} may be about to reboot")
            : GateDecision.Allow($"{claim.Node} is already down");
    }

    /// <summary>
    /// Whether an etcd member's removal or repair may take the permission to disrupt a node from an agent's operation on the same node.
    /// That is safe because the node already counts as down.
    /// </summary>
    private static bool Supersedes(DisruptionRequest claim, DisruptionRequest holder) =>
        claim.Operation is DisruptionKinds.Removal or DisruptionKinds.Repair && holder.IsForAgent && holder.Node == claim.Node;

    private static DisruptionRequest? Ahead(DisruptionInputs state, DisruptionRequest claim, DisruptionPriority urgency) =>
        state
            .Record.Waiting.FirstOrDefault(ticket =>
                ticket.IsQueued && !claim.Continues(ticket.Claim) && UrgencyOf(state, ticket.Claim) > urgency
            )
            ?.Claim;

    private static DisruptionPriority UrgencyOf(DisruptionInputs state, DisruptionRequest claim) =>
        state.Record.IsOverdue(claim) ? DisruptionPriority.Overdue
        : claim.IsForAgent && claim.MemberIn(state.View) is { IsHealthy: false } ? DisruptionPriority.MemberIsDown
        : claim.Operation is DisruptionKinds.Removal or DisruptionKinds.Repair or DisruptionKinds.Restore ? DisruptionPriority.Recovery
        : DisruptionPriority.Routine;

    private static GateDecision ByQuorum(DisruptionInputs state, DisruptionRequest claim)
    {
        var view = state.View.WithPublishedStatus(state.Facts.Published);
        if (!claim.StopsEtcd)
            return GateDecision.Allow("etcd does not restart");

        if (claim.Operation == DisruptionKinds.Restore)
            return GateDecision.Allow("a restore replaces every member");

        if (claim.Operation == DisruptionKinds.Defragmentation && view.Alarms.Any(alarm => alarm.Kind == EtcdAlarmKind.NoSpace))
            return GateDecision.Allow("writes have stopped already, because the database is full");

        var others = view.Voters.Where(voter => voter.IsHealthy && voter.Info.Name != claim.Node);
        if (others.FirstOrDefault(voter => state.Facts.ShuttingDown.Contains(voter.Info.Name, StringComparer.Ordinal)) is { } leaving)
            return GateDecision.Refuse($"{leaving.Info.Name} is shutting down");

        // Use id 0 for a node without an etcd member. No member has that id, so the quorum rules see its restart as harmless.
        var member = claim.MemberIn(view)?.Id ?? 0;
        return claim.Operation switch
        {
            DisruptionKinds.Defragmentation => QuorumRules.MayDefragment(view),
            DisruptionKinds.Removal or DisruptionKinds.Repair => QuorumRules.MayRemove(view, member),
            DisruptionKinds.QuotaChange => QuorumRules.MayRestartForQuota(view, member, state.Facts.AllowOutage),
            _ => QuorumRules.MayRestart(view, member, state.Facts.AllowOutage),
        };
    }

    /// <summary>
    /// Returns the state to store when an operation must wait before it disrupts its node. To keep writes rare, an existing queue entry is
    /// updated only when it is due for renewal or the kind of wait has changed.
    /// </summary>
    private static DisruptionGateState Refused(DisruptionInputs state, DisruptionRequest claim, GateDecision decision)
    {
        var record = state.Record;
        var isQueued = decision.Rule == DisruptionBlocker.GrantHeld;
        var known = record.Waiting.FirstOrDefault(ticket => claim.Continues(ticket.Claim));
        if (known is { IsDueForRenewal: false } && known.IsQueued == isQueued)
            return record;

        var next = (known?.Renewed(state.Now) ?? DisruptionQueueEntry.Of(claim, state.Now)) with
        {
            Claim = claim,
            WaitsFor = decision.Reason,
            IsQueued = isQueued,
        };
        return record with
        {
            Waiting = known is null ? [.. record.Waiting, next] : [.. record.Waiting.Select(ticket => ticket == known ? next : ticket)],
        };
    }
}
