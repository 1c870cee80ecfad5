using Cpctl.Api.Contract;

namespace Cpctl.Recovery.Planning;

/// <summary>
/// Chooses the usable recovery option with the newest data, and explains why it rejects the others. It never leaves an old etcd member able
/// to serve beside the recovered cluster: that member's host is stopped first, or the recovery is refused. Pure.
/// </summary>
public static class RecoveryPlanner
{
    public static RecoveryDecision Judge(RecoveryInventory inventory)
    {
        var ranking = new RecoveryOptionRanking([.. Disks(inventory), .. Backups(inventory)]);
        if (inventory.Serves)
        {
            const string why = "etcd has its quorum; `cpctl restore objects` and `cpctl restore --in-place` take a running cluster back";
            return new(
                new RecoveryOption(null, null, null, null),
                [.. ranking.Ranked.Select(option => new RejectedRecoveryOption(option, why, IsNewer: false))]
            );
        }

        var disks = ranking.Ranked.Where(option => option.Disk is { Damage: null }).ToList();
        var newestVoter = disks.Find(option => !option.Disk!.HasNoVote);
        var open = ranking.Ranked.Where(option => Obstacle(option, inventory) is null).ToList();

        // Without usable etcd data, prefer the backup destination even if it could not be listed: no copy elsewhere can be newer.
        var bound = disks.Find(option => HostOf(option, inventory).IsAsked || (option.Disk!.IsResumed && IsOfLastEpoch(option, disks)));
        var chosen = bound ?? (newestVoter is null ? open.Find(option => option.Time is null) : null) ?? open.FirstOrDefault();
        var instead =
            bound is null ? null
            : bound.Disk!.IsResumed ? $"the recovery on {bound.Host} is unfinished"
            : "this command uses the node's disk";
        List<RejectedRecoveryOption> rejected =
        [
            .. from option in ranking.Ranked
            where !ReferenceEquals(option, chosen)
            let isNewer = chosen is not null && ranking.IsNewer(option, chosen)
            let needsNoHost = option is { Host: null, Backup.Damage: null } && !isNewer && option.Time <= chosen?.Time
            select new RejectedRecoveryOption(
                option,
                needsNoHost ? null : Obstacle(option, inventory) ?? (isNewer ? instead : null),
                isNewer
            ),
            .. from host in inventory.Hosts
            where host is { MayRunEtcd: true, Disk: null, IsRestoring: false }
            select new RejectedRecoveryOption(
                new RecoveryOption(host.Name, null, null, null),
                "the host is not known to be a control-plane node",
                IsNewer: false
            ),
        ];
        return new(chosen, rejected)
        {
            Stopped = [.. inventory.Hosts.Where(host => chosen is not null && MustStop(host, chosen)).Select(host => host.Name)],
            Refusal = NotLost(disks, chosen)
                ?? Partition(inventory, bound ?? newestVoter)
                ?? OutOfReach(inventory, disks, chosen)
                ?? Objection(chosen)
                ?? UnusedMoment(inventory, chosen),
        };
    }

    private static IEnumerable<RecoveryOption> Disks(RecoveryInventory inventory) =>
        from host in inventory.Hosts
        where host.Disk is not null
        select new RecoveryOption(host.Name, host.Disk, null, host.Disk!.Damage is null ? host.Disk.LastWrite?.Time : null);

    private static IEnumerable<RecoveryOption> Backups(RecoveryInventory inventory)
    {
        // A host that has started a restore must finish it, because a restore on another host would create a second cluster.
        var able = inventory.Hosts.Where(host => host.MayRestore).OrderBy(host => host.IsOccupied).ToList();
        able = able.Exists(host => host.IsRestoring) ? able.FindAll(host => host.IsRestoring) : able;
        return inventory.Backups.Select(backup => new RecoveryOption(
            able.Find(host => backup.Host is null || backup.Host == host.Name)?.Name,
            null,
            backup,
            backup.LastWrite?.Time
        ));
    }

    private static string? Obstacle(RecoveryOption option, RecoveryInventory inventory) =>
        option switch
        {
            { Disk: { } disk } => disk.Damage ?? (disk.HasNoVote ? "its member is not a voter" : null),
            { Backup.Damage: { } damage } => damage,
            { Host: null, Backup.Host: { } holder } => $"{holder} can't run the restore; copy it here, and name it with --backup",
            { Host: null } => "no control-plane host is free for a restore",
            { Backup.IsAsked: false } when inventory.Backups.Any(backup => backup.IsAsked) => "the command names another backup",
            _ => null,
        };

    private static RecoveryHostState HostOf(RecoveryOption option, RecoveryInventory inventory) =>
        inventory.Hosts.First(host => host.Name == option.Host);

    private static bool IsOfLastEpoch(RecoveryOption option, List<RecoveryOption> disks) =>
        disks.TrueForAll(other => other.Disk!.Epoch <= option.Disk!.Epoch);

    /// <summary>
    /// Whether a host's etcd must be stopped before the recovery. A member that the recovering node can reach stops by itself.
    /// </summary>
    private static bool MustStop(RecoveryHostState host, RecoveryOption chosen) =>
        host.Name == chosen.Host
            ? chosen.Disk is null && !host.IsRestoring && (host.MayRunEtcd || host.IsOccupied)
            : host.MayRunEtcd && chosen.Disk?.Present?.Contains(host.Name) != true;

    /// <summary>
    /// Refuses a recovery if a surviving node sees an etcd majority, unless it predates the last restore or recovery and will be stopped.
    /// </summary>
    private static CpctlException? NotLost(List<RecoveryOption> disks, RecoveryOption? chosen) =>
        disks.FindAll(option =>
            option.Disk!.SeesQuorum
            && (IsOfLastEpoch(option, disks) || (chosen?.Disk is { } disk && RecoveryOptionRanking.HaveOneHistory(disk, option.Disk)))
        )
            is [_, ..] witnesses
            ? Refused(
                "the API does not answer, but etcd's quorum is not lost",
                string.Join('\n', witnesses.Select(option => $"{option.Host}: {option.Disk!.Objection}")),
                "If nodes are starting, wait and run the same command again. Otherwise, see `cpctl etcd status --host ADDRESS`."
            )
            : null;

    /// <summary>Refuses a recovery if most etcd members run but can't reach each other: once reconnected, they lose nothing.</summary>
    private static CpctlException? Partition(RecoveryInventory inventory, RecoveryOption? newest)
    {
        if (newest?.Disk is not { } disk)
            return null;
        string[] voters = [newest.Host!, .. disk.Present ?? [], .. disk.Absent];
        var whole = inventory
            .Hosts.Where(host => host.MayRunEtcd && voters.Contains(host.Name))
            .Where(host => host.Disk is null || (host.Disk.Damage is null && RecoveryOptionRanking.HaveOneHistory(host.Disk, disk)))
            .Select(host => host.Name)
            .ToList();
        var cut = string.Join(", ", whole.Intersect(disk.Absent));
        return cut.Length == 0 || whole.Count * 2 <= voters.Length
            ? null
            : Refused(
                "etcd's members run on hosts that answer, but do not reach each other",
                $"{string.Join(", ", whole)} answer over ssh and are a majority, but {newest.Host} can't reach etcd on {cut}. "
                    + "The network or a firewall blocks the ports 2379 and 2380, or etcd does not start there",
                "Open these ports between the hosts, or see `cpctl etcd status --host ADDRESS`; the cluster then serves and loses nothing. "
                    + (disk.IsResumed ? $"Also run `cpctl recover quorum --abort` on {newest.Host}. " : "")
                    + "To give hosts up instead, switch them off and run the same command again."
            );
    }

    /// <summary>Refuses a recovery if a surviving node reports a running etcd member whose host this command can't reach to stop.</summary>
    private static CpctlException? OutOfReach(RecoveryInventory inventory, List<RecoveryOption> disks, RecoveryOption? chosen) =>
        string.Join(
            ", ",
            disks
                .SelectMany(option => option.Disk!.Present ?? [])
                .Except(inventory.Hosts.Select(host => host.Name))
                .Except(chosen?.Disk?.Present ?? [])
        )
            is { Length: > 0 } running
            ? Refused(
                $"etcd still runs on {running}",
                "another member reaches it, but this command has no host of that name that answers, and can't stop it",
                "Add the host to the file and make it answer over ssh, or switch it off. Then run the same command again."
            )
            : null;

    /// <summary>Refuses a recovery if the chosen option has an unresolved problem: falling back to older data would lose writes.</summary>
    private static CpctlException? Objection(RecoveryOption? chosen) =>
        chosen switch
        {
            { Disk.Objection: { } why } => Refused(
                "the API does not answer, but the survivor with the newest data refuses to recover the quorum",
                $"{chosen.Host}: {why}",
                "If nodes are starting, wait and run the same command again. Otherwise, see `cpctl etcd status --host ADDRESS`."
            ),
            { Backup.Objection: { } why } => Refused(
                $"{RecoveryOptionText.Name(chosen)} has the newest data, but can't be restored as it is",
                why,
                "Choose with --at or --backup. To continue from a disk instead, run `cpctl recover quorum` on its node."
            ),
            _ => null,
        };

    private static CpctlException? UnusedMoment(RecoveryInventory inventory, RecoveryOption? chosen) =>
        inventory.At is { } at && chosen?.Disk is not null
            ? Refused(
                $"--at {at} is not used",
                $"{RecoveryOptionText.Name(chosen)} has newer data than any backup of that point in time",
                "Run the command without --at. To go back afterwards, use `cpctl restore objects` or `cpctl restore --in-place`."
            )
            : null;

    private static CpctlException Refused(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);
}
