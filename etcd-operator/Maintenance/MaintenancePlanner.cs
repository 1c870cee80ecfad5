using System.Globalization;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Decides the next maintenance step. Invariants, tested as properties: one member is defragmented at a time; routine defragmentation needs
/// every voter healthy and caught up; etcd's leader is never defragmented while another member could lead; an alarm is disarmed only when
/// every member that answers has free space.
/// </summary>
internal static class MaintenancePlanner
{
    public static MaintenanceStep Next(ClusterView view, MaintenanceRules rules, MaintenanceHistory memory)
    {
        if (!view.IsLinearizable || view.Leader is null)
            return new MaintenanceStep.Wait($"no quorum answers: {view.Problem ?? "the cluster has no leader at the moment"}");

        return view.Alarms.FirstOrDefault(a => a.Kind == EtcdAlarmKind.NoSpace) is { } alarm
            ? WinSpaceBack(view, alarm, rules, memory)
            : ByRule(view, rules, memory);
    }

    /// <summary>
    /// Handles a NOSPACE alarm, starting with a compaction. Writes are blocked, so this does not wait for unhealthy members; they are
    /// defragmented when they return.
    /// </summary>
    private static MaintenanceStep WinSpaceBack(ClusterView view, EtcdAlarm alarm, MaintenanceRules rules, MaintenanceHistory memory)
    {
        if (!memory.CompactedWithin(MaintenanceRules.CompactInterval))
            return new MaintenanceStep.Compact(view.Leader!.Status!.Revision);

        var answering = view.Voters.Where(m => m.IsHealthy).ToList();
        var full = answering.Where(m => !rules.HasRoom(m)).ToList();
        var step = Defragmentation.Next(
            view,
            [
                .. full.Where(m =>
                    Defragmentation.Percent(m) >= MaintenanceRules.WorthwhilePercent
                    || memory.MayHaveUncountedHoles(m.Id, CostsLeadership(view, m))
                ),
            ],
            m =>
                $"at least {Megabytes(Defragmentation.ReclaimableBytes(m))} of {Megabytes(m.Status!.DbSize)} MB would be freed, "
                + "and the database has reached its quota"
        );
        if (step is not null)
            return step;

        return full.Count == 0
            ? new MaintenanceStep.Disarm(alarm)
            : new MaintenanceStep.Wait(
                $"the database of {full[0].Info.Display} holds {Megabytes(full[0].Status!.DbSizeInUse)} MB of data, "
                    + $"the quota is {Megabytes(rules.QuotaBytes)} MB: "
                    + "`cpctl etcd usage` names the writer, and `cpctl etcd make-room` lets you stop it and delete its objects"
            );
    }

    private static MaintenanceStep ByRule(ClusterView view, MaintenanceRules rules, MaintenanceHistory memory)
    {
        if (rules.FragmentationPercent == 0 || view.Alarms.Count > 0)
            return new MaintenanceStep.Nothing();

        List<ObservedMember> due =
        [
            .. view.Voters.Where(m => rules.IsFragmented(m) && !memory.DefragmentedWithin(m.Id, MaintenanceRules.DefragmentInterval)),
        ];
        if (due.Count == 0)
            return new MaintenanceStep.Nothing();

        return QuorumRules.MayDefragment(view) is { IsAllowed: false, Reason: var obstacle }
            ? new MaintenanceStep.Wait($"{due[0].Info.Display} will be defragmented when all members are healthy: {obstacle}")
            : Defragmentation.Next(view, due, m => $"{Defragmentation.Percent(m)} % of {Megabytes(m.Status!.DbSize)} MB would be freed")!;
    }

    private static bool CostsLeadership(ClusterView view, ObservedMember member) =>
        member.Id == view.Leader?.Id && view.SuccessorOf(member.Id) is not null;

    private static string Megabytes(long bytes) => (bytes / 1e6).ToString("0.#", CultureInfo.InvariantCulture);
}

/// <summary>
/// The next maintenance action on etcd's databases. Every step is safe to repeat, because it is decided from a fresh observation.
/// </summary>
public closed record MaintenanceStep
{
    /// <summary>The description for logs, Events and users.</summary>
    public abstract string Text { get; }

    /// <summary>Whether the step changes the cluster.</summary>
    public bool IsAction => this is not (Nothing or Wait);

    public sealed record Nothing : MaintenanceStep
    {
        public override string Text => "nothing to do";
    }

    /// <summary>A maintenance step is due but cannot run yet, for the given reason.</summary>
    public sealed record Wait(string Reason) : MaintenanceStep
    {
        public override string Text => Reason;
    }

    /// <summary>Rewrites a member's database without free pages.</summary>
    public sealed record Defragment(ulong MemberId, string Name, string Reason) : MaintenanceStep
    {
        public override string Text => $"defragment {Name}: {Reason}";
    }

    /// <summary>Transfers etcd's leadership, before the leader is defragmented or because it is slow.</summary>
    public sealed record MoveLeader(ulong From, ulong To, string Name) : MaintenanceStep
    {
        public string Reason { get; init; } = "the current leader will be defragmented";

        public override string Text => $"move leadership to {Name}: {Reason}";
    }

    /// <summary>Compacts the history up to a revision, to reclaim space.</summary>
    public sealed record Compact(long Revision) : MaintenanceStep
    {
        public override string Text => $"compact the history up to revision {Revision}: the database has reached its quota";
    }

    /// <summary>Deletes the requests for a temporary quota that <c>cpctl etcd make-room</c> stored.</summary>
    public sealed record EndRoom(IReadOnlyList<RoomRequest> Requests) : MaintenanceStep
    {
        public override string Text => "end the temporary quota: every member runs with spec.etcd.quotaBackendBytes again";
    }

    public sealed record Disarm(EtcdAlarm Alarm) : MaintenanceStep
    {
        public override string Text =>
            $"disarm {Alarm.Kind} of member {MemberId.ToText(Alarm.MemberId)}: the database has free space again";
    }
}
