using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Decides how to repair members whose content differs. Invariants, tested as properties: a member is removed only when a majority of all
/// voters has other content, or when the user names it and there is no majority; the remaining members keep a quorum; the CORRUPT alarm is
/// disarmed only while a majority of voters is known to agree and no answering member differs. Members that are down need no check, because
/// etcd compares their data at startup. Pure.
/// </summary>
internal static class MemberRepairPlanner
{
    private const string DownBesideAWrongOne =
        "A member that does not start because its content differs from a wrong member starts "
        + "when the machine of the wrong one is shut down. The wrong one joins again when it is back.";

    private const string Retry = "Check the members with `cpctl etcd status`, and try again in a moment.";

    /// <param name="view">A view of all members.</param>
    /// <param name="comparison">The comparison of the voters that answer; null when a compaction prevented it.</param>
    /// <param name="given">The name or id of the member that the user declared wrong; null for none.</param>
    public static MemberRepairStep Next(ClusterView view, MemberHashComparison? comparison, string? given)
    {
        if (!view.IsLinearizable || view.Leader is not { } leader)
        {
            return new MemberRepairStep.Refuse(
                $"no quorum of etcd answers: {view.Problem ?? "there is no leader at the moment"}",
                "Start the other control-plane nodes first; `cpctl etcd members` lists them."
            );
        }

        if (comparison is null)
        {
            return new MemberRepairStep.Refuse(
                "the members could not be compared: their histories were compacted differently while they were hashed",
                Retry
            );
        }

        var answering = view.Voters.Where(m => m.IsHealthy).ToList();
        var differing = answering.Where(m => comparison.Differing.Contains(m.Info.Display, StringComparer.Ordinal)).ToList();
        var known = given is null ? null : view.Voters.FirstOrDefault(m => m.Info.Name == given || MemberId.ToText(m.Id) == given);
        if (given is not null && known is null)
        {
            return new MemberRepairStep.Refuse(
                $"there is no voter {given}",
                $"Voters are {string.Join(", ", view.Voters.Select(m => m.Info.Display))}."
            );
        }

        if (differing.Count == 0)
            return Equal(view, comparison, answering.Count, known);

        var hasMajority = differing.Count < answering.Count;
        if (known is not null && !differing.Contains(known))
        {
            return new MemberRepairStep.Refuse(
                $"{known.Info.Display} is not the wrong member: "
                    + $"{string.Join(", ", differing.Select(m => m.Info.Display))} differ from the majority",
                "Run the command without a name."
            );
        }

        if (!hasMajority && known is null)
        {
            return new MemberRepairStep.Refuse(
                $"{string.Join(", ", differing.Select(m => m.Info.Display))} hold different keys at revision {comparison.Revision}, "
                    + $"and no {view.Quorum} of {view.Voters.Count()} voters are known to hold the same keys",
                (answering.Count < view.Voters.Count() ? $"Start the members that are down and try again. {DownBesideAWrongOne} " : "")
                    + "If you know from elsewhere which member is wrong "
                    + "(for example from a failed disk or `cpctl etcd inspect` on a copy), specify "
                    + "it: `cpctl etcd repair MEMBER`; its data stays in the archive of its node. "
                    + "Or return to a backup: `cpctl restore BUNDLE --in-place`."
            );
        }

        return Removing(view, leader, known ?? differing.OrderBy(m => m.Id == leader.Id).ThenBy(m => m.Id).First(), differing, hasMajority);
    }

    private static MemberRepairStep Equal(ClusterView view, MemberHashComparison comparison, int answering, ObservedMember? given)
    {
        if (given is not null)
        {
            return new MemberRepairStep.Refuse(
                $"{given.Info.Display} does not differ from the others: all members that answer hold the same keys",
                "Run the command without a name."
            );
        }

        if (answering < view.Quorum)
            return new MemberRepairStep.Refuse($"only {answering} of {view.Voters.Count()} voters answer", Retry);

        return view.Alarms.FirstOrDefault(alarm => alarm.Kind == EtcdAlarmKind.Corrupt) is { } raised
            ? new MemberRepairStep.Disarm(
                raised,
                $"{answering} of {view.Voters.Count()} voters hold the same keys at revision {comparison.Revision}, and none differs"
            )
            : new MemberRepairStep.Nothing(answering, comparison.Revision);
    }

    private static MemberRepairStep Removing(
        ClusterView view,
        ObservedMember leader,
        ObservedMember wrong,
        List<ObservedMember> differing,
        bool hasMajority
    )
    {
        var name = wrong.Info.Display;
        var reason = hasMajority ? "it holds other keys than the majority" : "you specified it as the wrong member";
        if (QuorumRules.MayRemove(view, wrong.Id) is { IsAllowed: false } refusal)
        {
            return new MemberRepairStep.Refuse(
                refusal.Reason,
                $"Repair the unhealthy members first; `cpctl etcd status` lists them. {DownBesideAWrongOne}"
            );
        }

        if (leader.Id != wrong.Id)
            return new MemberRepairStep.Remove(wrong.Id, name, reason);

        var successor = (hasMajority ? view.SuccessorOf(wrong.Id, [.. differing.Select(m => m.Id)]) : null) ?? view.SuccessorOf(wrong.Id);
        return successor is null
            ? new MemberRepairStep.Refuse($"no other member can take over leadership from {name}", Retry)
            : new MemberRepairStep.MoveLeader(wrong.Id, successor.Id, successor.Info.Display, $"{name} leads, and {reason}");
    }
}

/// <summary>The next step of a content repair. Every step is safe to repeat, because it is decided from a fresh comparison.</summary>
public closed record MemberRepairStep
{
    /// <summary>The description for logs and users.</summary>
    public abstract string Text { get; }

    /// <summary>
    /// No repair is needed: the members that answer have the same data and form a majority, and there is no CORRUPT alarm.
    /// </summary>
    public sealed record Nothing(int Members, long Revision) : MemberRepairStep
    {
        public override string Text => $"{Members} members hold the same keys at revision {Revision}, and there is no Corrupt alarm";
    }

    /// <param name="Why">What stands in the way.</param>
    /// <param name="Remedy">What the user can do.</param>
    public sealed record Refuse(string Why, string Remedy) : MemberRepairStep
    {
        public override string Text => Why;
    }

    /// <summary>Transfers etcd's leadership to a member with correct data, before the current leader is removed.</summary>
    public sealed record MoveLeader(ulong From, ulong To, string Name, string Reason) : MemberRepairStep
    {
        public override string Text => $"move leadership to {Name}: {Reason}";
    }

    /// <summary>Removes an etcd member whose data is wrong. etcd allows membership changes during a CORRUPT alarm.</summary>
    public sealed record Remove(ulong MemberId, string Name, string Reason) : MemberRepairStep
    {
        public override string Text => $"remove {Name} ({Client.MemberId.ToText(MemberId)}): {Reason}";
    }

    /// <summary>Clears the CORRUPT alarm, because the remaining etcd members have the same data.</summary>
    public sealed record Disarm(EtcdAlarm Alarm, string Reason) : MemberRepairStep
    {
        public override string Text => $"disarm the alarm {Alarm.Kind} of member {MemberId.ToText(Alarm.MemberId)}: {Reason}";
    }
}
