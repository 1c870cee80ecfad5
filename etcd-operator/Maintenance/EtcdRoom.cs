using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Decides when members take a temporary quota (the room) and when they give it back. etcd reads its quota only at start, and each member
/// raises NOSPACE by its own, so every member must restart. Different quotas can't make members diverge: a member applies a write that
/// exceeds its quota, and only the replicated alarm makes all reject writes.
/// </summary>
/// <param name="View">The cluster, with a quorum.</param>
/// <param name="Requests">The stored requests. The largest counts, and of equal ones the latest.</param>
/// <param name="Quotas">The quota with which each healthy member runs.</param>
public sealed record EtcdRoom(ClusterView View, IReadOnlyList<RoomRequest> Requests, IReadOnlyDictionary<ulong, long> Quotas)
{
    /// <summary>The room goes back when the data is below this percentage of the real quota.</summary>
    public const int DataPercent = 75;

    /// <summary>The same limit for a database file, which is a little larger than its data even after a defragmentation.</summary>
    private const int FilePercent = 80;

    private const long LeastGrowth = 256L << 20;

    /// <summary>How long after a request's end the operator still waits for restarts. An agent may never restart its member.</summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromMinutes(15);

    public RoomRequest? Request => Requests.MaxBy(request => (request.QuotaBytes, request.Until));

    public bool IsFull => View.Alarms.Any(alarm => alarm.Kind == EtcdAlarmKind.NoSpace);

    private long LargestFile => View.Members.Max(member => member.Status?.DbSize ?? 0);

    /// <param name="always">Whether to read the members' quotas even without a request.</param>
    /// <returns>Null if there is nothing to decide, or if a member did not answer. The caller observes again.</returns>
    public static async Task<EtcdRoom?> ObserveAsync(
        EtcdClientPool pool,
        ClusterView view,
        bool always,
        CancellationToken cancellationToken
    )
    {
        if (view is not { IsLinearizable: true, Leader.Info.ClientUrl: { } leader })
            return null;

        try
        {
            var roles = await pool.At(leader).RolesAsync(cancellationToken);
            List<RoomRequest> requests = [.. roles.Select(RoomRequest.Parse).OfType<RoomRequest>()];
            if (requests.Count == 0 && !always)
                return null;

            var quotas = new Dictionary<ulong, long>();
            foreach (var member in view.Members.Where(one => one.IsHealthy))
            {
                if (await pool.At(member.Info.ClientUrl!).QuotaAsync(cancellationToken) is not { } quota)
                    return null;
                quotas[member.Id] = quota;
            }

            return quotas.Count > 0 ? new(view, requests, quotas) : null;
        }
        catch (EtcdException)
        {
            // Members restart while the room comes and goes.
            return null;
        }
    }

    /// <summary>The room with which a restored member starts. It exceeds the real quota only if the file is too large to go back.</summary>
    public static long ForRestored(long fileBytes) => fileBytes * 100 / FilePercent;

    /// <summary>The quota to request: a quarter more, or the requested one while it is not used up. Null if no room is needed.</summary>
    public long? QuotaToRequest()
    {
        if (Request is { } request && IsBelow(LargestFile, request.QuotaBytes, MaintenanceRules.EnoughRoomPercent))
            return request.QuotaBytes;
        if (!IsFull && IsBelow(LargestFile, Quotas.Values.Min(), FilePercent))
            return null;

        var size = Math.Max(LargestFile, Quotas.Values.Max());
        return size + Math.Max(size / 4, LeastGrowth);
    }

    /// <summary>The request that a member with a room must store, because a restore drops roles; null if none is missing.</summary>
    public RoomRequest? MissingRequest(ulong member, long ownQuota, DateTimeOffset now) =>
        Request is null
        && View.Voters.Count() == 1
        && ownQuota > 0
        && Quotas.GetValueOrDefault(member) > ownQuota
        && !IsBelow(LargestFile, ownQuota, FilePercent)
            ? new(Quotas[member], now)
            : null;

    /// <summary>The free bytes that a member's disk needs, so that it is not full before the database has reached the quota.</summary>
    public long DiskNeededFor(long quota) => quota - LargestFile + FileSystemSpace.ReserveForEtcd;

    /// <summary>
    /// The room with which a member must restart now: a quota, 0 to give the room back, or null for no restart. Members go in the order of
    /// their ids, because the disruption gate can't store a grant under the alarm.
    /// </summary>
    /// <param name="ownQuota">The quota in the member's manifest.</param>
    public long? RestartWith(ulong member, long ownQuota, bool allowOutage, DateTimeOffset now) =>
        Quotas.Keys.Order().FirstOrDefault(id => Wanted(id, ownQuota, now) is not null) == member
        && QuorumRules.MayRestartForQuota(View, member, allowOutage).IsAllowed
            ? Wanted(member, ownQuota, now)
            : null;

    /// <summary>The operator's step towards giving the room back; null if the ordinary maintenance applies.</summary>
    internal MaintenanceStep? Next(long specQuota, MaintenanceHistory memory, DateTimeOffset now)
    {
        // The gate stores no grant under the alarm, so only this wait keeps a defragmentation apart from another member's restart.
        var isRestarting =
            !View.EveryVoterIsHealthy || Quotas.Keys.Any(id => RestartWith(id, specQuota, allowOutage: false, now) is not null);
        if (isRestarting && Request?.Until > (IsFull ? now - RestartTimeout : now))
            return new MaintenanceStep.Wait("a member may be restarting with a larger quota");
        if (Request?.Until > now || View.Alarms.Count > 0 || !View.EveryVoterIsHealthy)
            return null;
        if (Quotas.Values.Max() <= specQuota)
            return new MaintenanceStep.EndRoom(Requests);

        var due = View.Voters.Where(voter =>
            !IsBelow(voter.Status!.DbSize, specQuota, FilePercent)
            && IsBelow(voter.Status.DbSizeInUse, specQuota, DataPercent)
            && !memory.DefragmentedWithin(voter.Id, TimeSpan.FromMinutes(1))
        );
        return Defragmentation.Next(View, [.. due], _ => "its data fits the quota again");
    }

    private static bool IsBelow(long size, long quota, int percent) => size <= quota / 100 * percent;

    private long? Wanted(ulong member, long ownQuota, DateTimeOffset now)
    {
        var running = Quotas[member];
        var isNeeded = IsFull || Request?.Until > now;
        var isTight = !IsBelow(LargestFile, running, MaintenanceRules.EnoughRoomPercent);
        if (Request is { } request && request.QuotaBytes > running && (isNeeded || isTight))
            return request.QuotaBytes;

        return running > ownQuota && !isNeeded && View.EveryVoterIsHealthy && IsBelow(LargestFile, ownQuota, FilePercent) ? 0 : null;
    }
}
