using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>The quorum rules of <see cref="DisruptionGate"/>: whether etcd stays available without one member.</summary>
public static class QuorumRules
{
    /// <summary>The most raft entries by which a voter may lag and still count as available while another voter is down.</summary>
    public const ulong MaxLag = 1_000;

    /// <summary>
    /// Decides whether the etcd member <paramref name="memberId"/> may restart now. It is called with a fresh observation before every
    /// restart. If the member is the leader, the caller moves leadership first (<see cref="ClusterView.SuccessorOf"/>).
    /// </summary>
    /// <param name="view">Taken from the members, not from the API.</param>
    /// <param name="allowOutage">spec.rollout.allowOutage: with two voters a restart stops writes; the user accepts that.</param>
    public static GateDecision MayRestart(ClusterView view, ulong memberId, bool allowOutage = false)
    {
        var member = view.Find(memberId);
        if (!view.IsLinearizable)
        {
            // Without a quorum, only a member that is already down may restart: one that still answers may be needed to regain the quorum.
            return view.Members.Count > 0 && member is { IsDown: true }
                ? GateDecision.Allow($"{member.Info.Display} is already down")
                : GateDecision.Refuse($"the cluster has no quorum: {view.Problem ?? "no member answered"}", DisruptionBlocker.NoQuorum);
        }

        if (member is null)
            return GateDecision.Allow($"{MemberId.ToText(memberId)} is not a member, so its restart has no effect on etcd");

        if (member.IsLearner)
            return GateDecision.Allow($"{member.Info.Display} is a learner and does not vote");

        // A quorum has answered. Unless the healthy voters can have formed it alone, this one may still vote, whatever its probe says.
        if (!member.IsHealthy && (allowOutage || view.Voters.Count(voter => voter.IsHealthy) >= view.Quorum))
            return GateDecision.Allow($"{member.Info.Display} is already unhealthy: {member.Problem}");

        if (view.SetByHand is [var what, ..])
            return GateDecision.Refuse(what, DisruptionBlocker.SetByHand);

        var voters = view.Voters.Count();
        return voters == 1
            ? GateDecision.Allow("it is the only voter: its restart always causes a short outage")
            : AmongSeveral(view, member, voters, allowOutage);
    }

    /// <summary>Whether a member may restart to change its quota. Ignores a NOSPACE alarm, because the restart ends it.</summary>
    public static GateDecision MayRestartForQuota(ClusterView view, ulong memberId, bool allowOutage) =>
        MayRestart(view with { Alarms = [.. view.Alarms.Where(alarm => alarm.Kind != EtcdAlarmKind.NoSpace)] }, memberId, allowOutage);

    /// <summary>Whether the other voters keep a quorum among themselves after the member is removed.</summary>
    public static GateDecision MayRemove(ClusterView view, ulong memberId)
    {
        var name = view.Find(memberId)?.Info.Display ?? MemberId.ToText(memberId);
        var rest = view.Voters.Where(m => m.Id != memberId).ToList();
        var (healthy, needed) = (rest.Count(m => m.IsHealthy), ClusterView.QuorumOf(rest.Count));
        return rest.Count == 0 ? GateDecision.Refuse($"{name} is the last voter and can't be removed", DisruptionBlocker.NoVoterToSpare)
            : healthy < needed
                ? GateDecision.Refuse(
                    $"{name} can't be removed: {healthy} of the other {rest.Count} voters are healthy, {needed} are needed",
                    DisruptionBlocker.UnhealthyVoter
                )
            : GateDecision.Allow($"{healthy} of the other {rest.Count} voters are healthy");
    }

    /// <summary>
    /// Whether a member may pause for a defragmentation. The pause is short, so it is allowed even if the other voters alone are no quorum.
    /// </summary>
    public static GateDecision MayDefragment(ClusterView view) =>
        view.IsLinearizable
            ? Unsteady(view, [.. view.Voters]) ?? GateDecision.Allow("every voter is healthy and up to date")
            : GateDecision.Refuse($"no quorum answers: {view.Problem ?? "no member was reached"}", DisruptionBlocker.NoQuorum);

    /// <summary>Returns a refusal, or null if the given etcd voters are healthy and up to date and no member is joining.</summary>
    private static GateDecision? Unsteady(ClusterView view, List<ObservedMember> others)
    {
        if (others.Find(m => !m.IsHealthy) is { } unhealthy)
        {
            return GateDecision.Refuse(
                $"{unhealthy.Info.Display} is unhealthy ({unhealthy.Problem}): it must be repaired first",
                DisruptionBlocker.UnhealthyVoter
            );
        }

        if (view.Leader is not { } leader)
            return GateDecision.Refuse("the cluster has no leader at the moment", DisruptionBlocker.NoLeader);

        if (others.Find(m => m.LagBehind(leader) is null or > MaxLag) is { } behind)
        {
            return GateDecision.Refuse(
                $"{behind.Info.Display} is {behind.LagBehind(leader)} entries behind the leader (at most {MaxLag})",
                DisruptionBlocker.VoterBehind
            );
        }

        return view.Learners.FirstOrDefault() is { } learner
            ? GateDecision.Refuse($"{learner.Info.Display} is a learner that has not been promoted yet", DisruptionBlocker.LearnerPending)
            : null;
    }

    private static GateDecision AmongSeveral(ClusterView view, ObservedMember member, int voters, bool allowOutage)
    {
        var others = view.Voters.Where(m => m.Id != member.Id).ToList();
        if (Unsteady(view, others) is { } refusal)
            return refusal;

        if (view.Alarms.Count > 0)
            return GateDecision.Refuse($"alarm {view.Alarms[0].Kind} is raised", DisruptionBlocker.AlarmRaised);

        // Refuse while the members' data differs: etcd checks its peers' hashes at startup, so even a correct member would not return.
        if (view.ContentDiffers)
        {
            return GateDecision.Refuse(
                $"members hold different keys ({string.Join(", ", view.Differing)}); "
                    + "repair them with `cpctl etcd repair` on a control-plane node",
                DisruptionBlocker.ContentDiffers
            );
        }

        // Allow the disruption if the other voters form a quorum by themselves, which takes a cluster of three or more voters.
        return others.Count >= view.Quorum ? GateDecision.Allow($"the other {others.Count} voters are healthy and up to date")
            : allowOutage
                ? GateDecision.Allow($"{voters} voters need all members for a quorum; spec.rollout.allowOutage accepts the outage")
            : GateDecision.Refuse(
                $"{voters} voters need all members for a quorum: "
                    + "writes would stop until it is back (set spec.rollout.allowOutage to accept that)",
                DisruptionBlocker.NoVoterToSpare
            );
    }
}

/// <summary>The result of a safety check before a component restarts: whether it is allowed, and a reason for users.</summary>
/// <param name="IsAllowed">Whether the restart is allowed.</param>
/// <param name="Reason">An explanation for users.</param>
/// <param name="Rule">Which rule refused, for metrics and events.</param>
public sealed record GateDecision(bool IsAllowed, string Reason, DisruptionBlocker Rule = DisruptionBlocker.None)
{
    /// <summary>Whether the request was refused only because etcd could not store its grant. A lost race does not count.</summary>
    public bool IsUnstored { get; init; }

    public static GateDecision Allow(string reason) => new(true, reason);

    public static GateDecision Refuse(string reason, DisruptionBlocker rule = DisruptionBlocker.Other) => new(false, reason, rule);
}
