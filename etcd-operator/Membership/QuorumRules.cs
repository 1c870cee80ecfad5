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
    /// restart. If the member is the leader, the caller moves leadership first (<see cref="EtcdClusterView.SuccessorOf"/>).
    /// </summary>
    /// <param name="view">Taken from the members, not from the API.</param>
    /// <param name="allowOutage">spec.rollout.allowOutage: with two voters a restart stops writes; the user accepts that.</param>
    public static DisruptionCheckResult MayRestart(EtcdClusterView view, ulong memberId, bool allowOutage = false)
    {
        var member = view.Find(memberId);
        if (!view.IsLinearizable)
        {
            // Without a quorum, only a member that is already down may restart: one that still answers may be needed to regain the quorum.
            return view.Members.Count > 0 && member is { IsDown: true }
                ? DisruptionCheckResult.Allow($"{member.Info.Display} is already down")
                : DisruptionCheckResult.Refuse(
                    $"the cluster has no quorum: {view.Problem ?? "no member answered"}",
                    DisruptionDenialReason.NoQuorum
                );
        }

        if (member is null)
            return DisruptionCheckResult.Allow($"{EtcdIdFormatter.ToText(memberId)} is not a member, so its restart has no effect on etcd");

        if (member.IsLearner)
            return DisruptionCheckResult.Allow($"{member.Info.Display} is a learner and does not vote");

        if (!member.IsHealthy)
            return DisruptionCheckResult.Allow($"{member.Info.Display} is already unhealthy: {member.Problem}");

        if (view.SetByHand is [var what, ..])
            return DisruptionCheckResult.Refuse(what, DisruptionDenialReason.SetByHand);

        var voters = view.Voters.Count();
        return voters == 1
            ? DisruptionCheckResult.Allow("it is the only voter: its restart always causes a short outage")
            : AmongSeveral(view, member, voters, allowOutage);
    }

    /// <summary>Whether a member may restart to change its quota. Ignores a NOSPACE alarm, because the restart ends it.</summary>
    public static DisruptionCheckResult MayRestartForQuota(EtcdClusterView view, ulong memberId, bool allowOutage) =>
        MayRestart(view with { Alarms = [.. view.Alarms.Where(alarm => alarm.Kind != EtcdAlarmKind.NoSpace)] }, memberId, allowOutage);

    /// <summary>Whether the other voters keep a quorum among themselves after the member is removed.</summary>
    public static DisruptionCheckResult MayRemove(EtcdClusterView view, ulong memberId)
    {
        var name = view.Find(memberId)?.Info.Display ?? EtcdIdFormatter.ToText(memberId);
        var rest = view.Voters.Where(m => m.Id != memberId).ToList();
        var (healthy, needed) = (rest.Count(m => m.IsHealthy), EtcdClusterView.QuorumOf(rest.Count));
        return rest.Count == 0
                ? DisruptionCheckResult.Refuse($"{name} is the last voter and can't be removed", DisruptionDenialReason.NoVoterToSpare)
            : healthy < needed
                ? DisruptionCheckResult.Refuse(
                    $"{name} can't be removed: {healthy} of the other {rest.Count} voters are healthy, {needed} are needed",
                    DisruptionDenialReason.UnhealthyVoter
                )
            : DisruptionCheckResult.Allow($"{healthy} of the other {rest.Count} voters are healthy");
    }

    /// <summary>
    /// Whether a member may pause for a defragmentation. The pause is short, so it is allowed even if the other voters alone are no quorum.
    /// </summary>
    public static DisruptionCheckResult MayDefragment(EtcdClusterView view) =>
        view.IsLinearizable
            ? Unsteady(view, [.. view.Voters]) ?? DisruptionCheckResult.Allow("every voter is healthy and up to date")
            : DisruptionCheckResult.Refuse(
                $"no quorum answers: {view.Problem ?? "no member was reached"}",
                DisruptionDenialReason.NoQuorum
            );

    /// <summary>Returns a refusal, or null if the given etcd voters are healthy and up to date and no member is joining.</summary>
    private static DisruptionCheckResult? Unsteady(EtcdClusterView view, List<ObservedMember> others)
    {
        if (others.Find(m => !m.IsHealthy) is { } unhealthy)
        {
            return DisruptionCheckResult.Refuse(
                $"{unhealthy.Info.Display} is unhealthy ({unhealthy.Problem}): it must be repaired first",
                DisruptionDenialReason.UnhealthyVoter
            );
        }

        if (view.Leader is not { } leader)
            return DisruptionCheckResult.Refuse("the cluster has no leader at the moment", DisruptionDenialReason.NoLeader);

        if (others.Find(m => m.LagBehind(leader) is null or > MaxLag) is { } behind)
        {
            return DisruptionCheckResult.Refuse(
                $"{behind.Info.Display} is {behind.LagBehind(leader)} entries behind the leader (at most {MaxLag})",
                DisruptionDenialReason.VoterBehind
            );
        }

        return view.Learners.FirstOrDefault() is { } learner
            ? DisruptionCheckResult.Refuse(
                $"{learner.Info.Display} is a learner that has not been promoted yet",
                DisruptionDenialReason.LearnerPending
            )
            : null;
    }

    private static DisruptionCheckResult AmongSeveral(EtcdClusterView view, ObservedMember member, int voters, bool allowOutage)
    {
        var others = view.Voters.Where(m => m.Id != member.Id).ToList();
        if (Unsteady(view, others) is { } refusal)
            return refusal;

        if (view.Alarms.Count > 0)
            return DisruptionCheckResult.Refuse($"alarm {view.Alarms[0].Kind} is raised", DisruptionDenialReason.AlarmRaised);

        // Refuse while the members' data differs: etcd checks its peers' hashes at startup, so even a correct member would not return.
        if (view.ContentDiffers)
        {
            return DisruptionCheckResult.Refuse(
                $"members hold different keys ({string.Join(", ", view.Differing)}); "
                    + "repair them with `cpctl etcd repair` on a control-plane node",
                DisruptionDenialReason.ContentDiffers
            );
        }

        // Allow the disruption if the other voters form a quorum by themselves, which takes a cluster of three or more voters.
        return others.Count >= view.Quorum ? DisruptionCheckResult.Allow($"the other {others.Count} voters are healthy and up to date")
            : allowOutage
                ? DisruptionCheckResult.Allow($"{voters} voters need all members for a quorum; spec.rollout.allowOutage accepts the outage")
            : DisruptionCheckResult.Refuse(
                $"{voters} voters need all members for a quorum: "
                    + "writes would stop until it is back (set spec.rollout.allowOutage to accept that)",
                DisruptionDenialReason.NoVoterToSpare
            );
    }
}

/// <summary>The result of a safety check before a component restarts: whether it is allowed, and a reason for users.</summary>
/// <param name="IsAllowed">Whether the restart is allowed.</param>
/// <param name="Reason">An explanation for users.</param>
/// <param name="Rule">Which rule refused, for metrics and events.</param>
public sealed record DisruptionCheckResult(bool IsAllowed, string Reason, DisruptionDenialReason Rule = DisruptionDenialReason.None)
{
    public static DisruptionCheckResult Allow(string reason) => new(true, reason);

    public static DisruptionCheckResult Refuse(string reason, DisruptionDenialReason rule = DisruptionDenialReason.Other) =>
        new(false, reason, rule);
}
