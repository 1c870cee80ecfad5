using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Chooses which etcd member to defragment next. A member serves nothing meanwhile, so followers go first. The leader goes last, after it
/// has transferred its leadership.
/// </summary>
public static class Defragmentation
{
    public static long ReclaimableBytes(ObservedMember member) =>
        member.Status is { } status ? Math.Max(0, status.DbSize - status.DbSizeInUse) : 0;

    /// <summary>The percentage of a member's database file that holds no data.</summary>
    public static int Percent(ObservedMember member) =>
        member.Status is { DbSize: > 0 } status ? (int)(ReclaimableBytes(member) * 100 / status.DbSize) : 0;

    /// <summary>
    /// Builds the request for permission to disrupt an etcd member, which a defragmentation or leadership transfer needs before it runs.
    /// Null for other maintenance steps.
    /// </summary>
    /// <param name="claimant">Names the requester, so that the operator and a CLI command never share one permission.</param>
    public static DisruptionRequest? ClaimOf(MaintenanceStep step, ClusterView view, string claimant) =>
        step switch
        {
            MaintenanceStep.Defragment defragment => new(defragment.Name, DisruptionKinds.Defragmentation, claimant),
            MaintenanceStep.MoveLeader move => new(view.Find(move.From)!.Info.Display, DisruptionKinds.Defragmentation, claimant),
            _ => null,
        };

    /// <summary>The next step for the members that need defragmentation; null when <paramref name="due"/> is empty.</summary>
    public static MaintenanceStep? Next(ClusterView view, IReadOnlyCollection<ObservedMember> due, Func<ObservedMember, string> reason)
    {
        var leader = view.Leader;
        if (due.OrderBy(m => m.Id == leader?.Id).ThenBy(m => m.Id).FirstOrDefault() is not { } next)
            return null;

        return next.Id == leader?.Id && view.SuccessorOf(next.Id) is { } successor
            ? new MaintenanceStep.MoveLeader(next.Id, successor.Id, successor.Info.Display)
            : new MaintenanceStep.Defragment(next.Id, next.Info.Display, reason(next));
    }
}
