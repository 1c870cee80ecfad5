using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Recovery.Schedule;

/// <summary>
/// Decides which backups an upgrade or a key rotation needs. An upgrade is any static pod revision that changes the version of Kubernetes,
/// etcd or cpctl. All attempts at one backup share a name prefix, with the revision's number or the rotation's end time. Pure.
/// </summary>
/// <param name="releases">For each kept revision, oldest first, a text with its Kubernetes, etcd and cpctl versions.</param>
/// <param name="nodes">The control-plane nodes.</param>
internal sealed class UpgradeBackupPlanner(IReadOnlyList<(long Number, string Release)> releases, IReadOnlyList<RolloutNode> nodes)
{
    private const string BeforePrefix = "before-upgrade-";

    /// <summary>The number of backup attempts before an upgrade. The second uses another node, if there is one.</summary>
    private const int Attempts = 2;

    /// <summary>
    /// The name prefix of the backup that the newest revision must wait for. Null if any node already runs that revision's versions or is
    /// moving to them. So the rollback of a partial upgrade waits for no backup, because some nodes still run the old versions.
    /// </summary>
    public string? Before =>
        releases is [.., var latest]
        && Serving.Any()
        && !Serving.Any(node =>
            releases.Contains((node.Target, latest.Release)) || releases.Contains((node.LastGood!.Value, latest.Release))
        )
            ? $"{BeforePrefix}{latest.Number}"
            : null;

    /// <summary>When the last rotation of a key ended; null if none has.</summary>
    public DateTimeOffset? RotatedAt { get; init; }

    /// <summary>The name prefixes of the backups that are made after the last upgrade and the last rotation, if there were any.</summary>
    public IEnumerable<string> After =>
        new[] { AfterUpgrade, RotatedAt is { } end ? $"after-rotation-{end.ToUnixTimeSeconds()}" : null }.OfType<string>();

    /// <summary>The name prefix of the backup after the last upgrade; null if all kept revisions have the same release.</summary>
    private string? AfterUpgrade =>
        releases.Reverse().TakeWhile(one => one.Release == releases[^1].Release).Count() is var same && same < releases.Count
            ? $"after-upgrade-{releases[^same].Number}"
            : null;

    private IEnumerable<RolloutNode> Serving => nodes.Where(node => !node.IsNew);

    public static bool HoldsRollout(EtcdBackup backup) => backup.Metadata.Name!.StartsWith(BeforePrefix, StringComparison.Ordinal);

    /// <summary>Whether the backup before an upgrade is verified, or has failed in all its attempts.</summary>
    public static bool HasEnded(IReadOnlyList<EtcdBackup> attempts) =>
        attempts.Any(one => one.Status?.Verified == true) || attempts.Count(one => one.Status?.Phase == BackupPhases.Failed) >= Attempts;

    public static NextBackupTiming TimingBefore(IReadOnlyList<EtcdBackup> attempts, DateTimeOffset now) =>
        new(HasEnded(attempts) ? null : Rfc3339.WholeSecond(now), attempts.Count + 1, null);

    /// <summary>The name prefix of the post-upgrade or post-rotation backup that is due first; null if none is pending.</summary>
    public string? NextAfter(BackupHistory history, DateTimeOffset now) =>
        (
            from prefix in After
            let timing = TimingAfter(prefix, history, now)
            let at = timing.Due ?? timing.NextCheckAt
            where at is not null
            orderby at
            select prefix
        ).FirstOrDefault();

    /// <summary>
    /// When the backup after an upgrade or a key rotation is due: once every node runs the newest revision, so that no restart interrupts
    /// it. It is retried until it or any later backup is verified.
    /// </summary>
    public NextBackupTiming TimingAfter(string prefix, BackupHistory history, DateTimeOffset now)
    {
        var none = new NextBackupTiming(null, 0, null);
        if (releases is not [.., var latest] || !Serving.Any() || !Serving.All(node => node.IsCommitted && node.Target == latest.Number))
            return none;
        var attempts = history.AttemptsOf(prefix);
        if (attempts is not [var last, ..])
            return new(Rfc3339.WholeSecond(now), 1, null);
        if (last.Status?.Verified == true || !history.Failed.Contains(last))
            return none;
        var retryAt = BackupHistory.Began(last) + BackupDueRule.Pause(attempts.Count);
        return retryAt <= now ? new(Rfc3339.WholeSecond(now), attempts.Count + 1, null) : none with { NextCheckAt = retryAt };
    }
}
