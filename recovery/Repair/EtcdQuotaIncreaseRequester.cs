using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal.Host;
using static System.FormattableString;

namespace Cpctl.Recovery.Repair;

/// <summary>
/// <c>cpctl etcd make-room</c>: stores a request to raise etcd's quota temporarily, and follows its progress. The agents restart the
/// members and the operator also disarms the NOSPACE alarm, so the work goes on if this command ends early.
/// </summary>
/// <param name="report">Prints one line of progress.</param>
public sealed class EtcdQuotaIncreaseRequester(NodeServices services, Func<string, Task> report)
{
    private static readonly TimeSpan LimitForEachMember = TimeSpan.FromMinutes(5);

    /// <param name="keep">The minimum time for which the quota stays raised.</param>
    public async Task RunAsync(TimeSpan keep, bool dryRun, CancellationToken cancellationToken)
    {
        if (KubeadmNode.TryRead(services.Paths, services.Host) is not null)
        {
            throw Refused(
                "kubeadm manages this cluster, so no agent can restart its members",
                "Raise --quota-backend-bytes in etcd's manifest or service, one node at a time. Then run `etcdctl alarm disarm`."
            );
        }

        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveQuorumAsync(cancellationToken);
        var room = await TemporaryQuotaState.ObserveAsync(etcd.Pool, view, always: true, cancellationToken)
            ?? throw new CpctlException(ExitCode.Unreachable, "the quotas can't be read", "a member did not answer", "Try again.");
        if (room.QuotaToRequest() is not { } quota)
        {
            await report("no room is needed: the database is well below its quota");
            return;
        }

        Check(room, quota);
        var members = string.Join(", ", view.Members.OrderBy(member => member.Id).Select(member => member.Info.Display));
        var change = Invariant($"from {room.Quotas.Values.Min() >> 20} to {quota >> 20} MiB on {members}");
        await report($"{(dryRun ? "would raise" : "raising")} the quota {change}; one member restarts at a time");
        if (dryRun)
            return;

        var role = new RoomRequest(quota, services.Time.GetUtcNow() + keep).RoleName;
        var leader = etcd.Pool.At(view.Leader!.Info.ClientUrl!);
        if (!room.Requests.Any(request => request.RoleName == role))
            await EtcdErrorTranslator.ExplainAsync(() => leader.AddRoleAsync(role, cancellationToken));

        if (!await FollowAsync(etcd, quota, LimitForEachMember * view.Members.Count, cancellationToken))
        {
            await report("no room was needed: --keep ran out while the database still accepted writes");
            return;
        }

        await report("etcd accepts writes. Stop the writer now and delete its objects; `cpctl etcd usage` names it.");
        await report(
            Invariant($"The room goes back by itself when the data is below {TemporaryQuotaState.DataPercent} % of the real quota.")
        );
    }

    private void Check(TemporaryQuotaState room, long quota)
    {
        // Assume that an outage is allowed. With two voters that depends on spec.rollout.allowOutage, which the agents check.
        foreach (var voter in room.View.Voters)
        {
            if (QuorumRules.MayRestartForQuota(room.View, voter.Id, allowOutage: true) is { IsAllowed: false, Reason: var obstacle })
                throw Refused($"{voter.Info.Display} can't restart: {obstacle}", "Check the members with `cpctl etcd status`.");
        }

        var directory = services.Paths.EtcdDataDirectory;
        var missing = room.DiskNeededFor(quota) - services.Host.FreeBytes(directory);
        if (missing > 0)
            throw Refused(Invariant($"the disk of {directory} lacks {(missing >> 20) + 1} MiB"), "Free that space, and try again.");
    }

    /// <returns>False if the operator withdrew the request before every member had the larger quota.</returns>
    private async Task<bool> FollowAsync(NodeEtcdAccess etcd, long quota, TimeSpan limit, CancellationToken cancellationToken)
    {
        var started = services.Time.GetTimestamp();
        var awaited = "";
        while (services.Time.GetElapsedTime(started) < limit)
        {
            try
            {
                var view = await etcd.ObserveQuorumAsync(cancellationToken);
                if (await TemporaryQuotaState.ObserveAsync(etcd.Pool, view, always: true, cancellationToken) is { } room)
                {
                    var left = view.Members.Where(member => room.Quotas.GetValueOrDefault(member.Id) < quota).MinBy(member => member.Id);
                    if (left is null)
                    {
                        foreach (var alarm in view.Alarms.Where(one => one.Kind == EtcdAlarmKind.NoSpace))
                            await etcd.Pool.At(view.Leader!.Info.ClientUrl!).DisarmAsync(alarm, cancellationToken);
                        return true;
                    }

                    if (room.Request is null)
                        return false;
                    if (awaited != left.Info.Display)
                        await report($"waiting for {left.Info.Display}");
                    awaited = left.Info.Display;
                }
            }
            catch (Exception e) when (e is CpctlException or EtcdException)
            {
                // Ignore the error and poll again: a single-member etcd does not answer while it restarts.
            }

            await Task.Delay(TimeSpan.FromSeconds(1), services.Time, cancellationToken);
        }

        throw Refused(
            $"{(awaited.Length > 0 ? awaited : "etcd")} has not come back with the larger quota; the request stays",
            "Its agent must run this release, and its disk needs the space: see `cpctl status` on that node. "
                + "Two voters restart only with spec.rollout.allowOutage."
        );
    }

    private static CpctlException Refused(string why, string remedy) => new(ExitCode.Refused, "no room was made", why, remedy);
}
