using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Decides when etcd members switch to a larger temporary quota (the "room") and back. Every member must restart for that, because etcd
/// reads its quota only at start and each member raises NOSPACE based on its own quota. Different quotas can't make the data diverge: a
/// member still applies a write that exceeds its quota, and writes are rejected only once the replicated alarm is raised.
/// </summary>
/// <param name="View">The observed cluster, which must have a quorum.</param>
/// <param name="Requests">The stored requests. The one with the largest quota applies, or the one that ends last in a tie.</param>
/// <param name="Quotas">The quota with which each healthy member runs.</param>
public sealed record TemporaryQuotaState(ClusterView View, IReadOnlyList<RoomRequest> Requests, IReadOnlyDictionary<ulong, long> Quotas)
{
    /// <summary>Data below this percentage of the configured quota is small enough to end the temporary quota.</summary>
    public const int DataPercent = 75;

    /// <summary>Like DataPercent, but for the database file, which is a little larger than its data even when defragmented.</summary>
    private const int FilePercent = 80;

    private const long LeastGrowth = 256L << 20;

    /// <summary>How long after a request expires the operator still waits for members to restart, as an agent may never do so.</summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromMinutes(15);

    public RoomRequest? Request => Requests.MaxBy(request => (request.QuotaBytes, request.Until));

    public bool IsFull => View.Alarms.Any(alarm => alarm.Kind == EtcdAlarmKind.NoSpace);

    private long LargestFile => View.Members.Max(member => member.Status?.DbSize ?? 0);

    /// <param name="always">Whether to read the members' quotas even if no temporary quota is requested.</param>
    /// <returns>The requests and quotas; null if there is nothing to decide or a member did not answer. The caller retries later.</returns>
    public static async Task<TemporaryQuotaState?> ObserveAsync(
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
            // Errors are expected here, because members restart whenever the temporary quota is applied or removed.
            return null;
        }
    }

    /// <summary>A restored member's temporary quota. It exceeds the configured quota only if the file is too large for that one.</summary>
    public static long ForRestored(long fileBytes) => fileBytes * 100 / FilePercent;

    /// <summary>
    /// The temporary quota to request: the current request's unless it is nearly used up, and otherwise the current quota or file size plus
    /// at least a quarter. Null if no temporary quota is needed.
    /// </summary>
    public long? QuotaToRequest()
    {
        if (Request is { } request && IsBelow(LargestFile, request.QuotaBytes, MaintenanceRules.EnoughRoomPercent))
            return request.QuotaBytes;
        if (!IsFull && IsBelow(LargestFile, Quotas.Values.Min(), FilePercent))
            return null;

        var size = Math.Max(LargestFile, Quotas.Values.Max());
        return size + Math.Max(size / 4, LeastGrowth);
    }

    /// <summary>The quota request to store again after a restore dropped it, so that joining members use it too; null if none.</summary>
    public RoomRequest? MissingRequest(ulong member, long ownQuota, DateTimeOffset now) =>
        Request is null
        && View.Voters.Count() == 1
        && ownQuota > 0
        && Quotas.GetValueOrDefault(member) > ownQuota
        && !IsBelow(LargestFile, ownQuota, FilePercent)
            ? new(Quotas[member], now)
            : null;

    /// <summary>The free disk space in bytes that a member needs for its database to grow to the given quota.</summary>
    public long DiskNeededFor(long quota) => quota - LargestFile + FileSystemSpace.ReserveForEtcd;

    /// <summary>
    /// The temporary quota with which a member must restart now; 0 to return to the configured quota, null for no restart. Members restart
    /// in the order of their ids, because the usual permission to disrupt a node can't be stored in etcd under a NOSPACE alarm.
    /// </summary>
    /// <param name="ownQuota">The configured quota, from the member's manifest.</param>
    public long? RestartWith(ulong member, long ownQuota, bool allowOutage, DateTimeOffset now) =>
        Quotas.Keys.Order().FirstOrDefault(id => Wanted(id, ownQuota, now) is not null) == member
        && QuorumRules.MayRestartForQuota(View, member, allowOutage).IsAllowed
            ? Wanted(member, ownQuota, now)
            : null;

    /// <summary>The operator's next step towards ending the temporary quota; null if ordinary maintenance applies.</summary>
    internal MaintenanceStep? Next(long specQuota, MaintenanceHistory memory, DateTimeOffset now)
    {
        // Wait, so that no defragmentation overlaps another member's restart. The usual lock can't be stored in etcd under NOSPACE.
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
