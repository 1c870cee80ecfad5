using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Retention;

/// <summary>
/// Decides which backups of one cluster to delete. The retention rules count backups and ignore their age, so nothing expires while backups
/// are paused. Backups are ordered by etcd revision, which grows even if clocks are wrong; the current time is used only to detect backups
/// dated in the future. Pure.
/// </summary>
internal static class RetentionPlan
{
    /// <summary>The clock skew allowed between nodes.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>How long the last backup of the previous Kubernetes minor version is kept, so that an upgrade can be reverted.</summary>
    private static readonly TimeSpan WayBack = TimeSpan.FromDays(14);

    /// <summary>
    /// Selects the backups to delete. A verified backup is kept if a retention rule selects it and it fits the size limit; the newest is
    /// always kept. A backup dated in the future does not count towards the rules, and only the size limit deletes it. An unverified backup
    /// does not count either. It is kept until a newer verified backup exists, because it may be the only usable backup.
    /// </summary>
    /// <param name="bundles">All bundles of one etcd cluster.</param>
    /// <returns>The bundles to remove, oldest first.</returns>
    public static IReadOnlyList<StoredBundle> Remove(IEnumerable<StoredBundle> bundles, BackupRetention rules, DateTimeOffset now)
    {
        var all = bundles.ToList();
        var verified = all.Where(bundle => bundle.IsVerified)
            .OrderByDescending(bundle => bundle.Record!.Revision)
            .ThenBy(bundle => IsFutureDated(bundle, now))
            .ThenByDescending(bundle => bundle.Record!.CreatedAt)
            .ThenByDescending(bundle => bundle.Name, StringComparer.Ordinal)
            .ToList();
        var dated = verified.Where(bundle => !IsFutureDated(bundle, now)).ToList();
        if (dated is not [var newest, ..])
            return [];
        var asked = IsKeepAll(rules) ? [.. verified] : AskedFor(dated, rules);
        asked.UnionWith(verified.Where(bundle => IsFutureDated(bundle, now)));
        var previous = dated.Find(bundle => ReleaseVersion.IfNewerMinor(newest.Record!.Kubernetes, bundle.Record!.Kubernetes) is not null);
        if (previous is not null && newest.Record!.CreatedAt - previous.Record!.CreatedAt < WayBack)
            asked.Add(previous);
        HashSet<StoredBundle> always = [verified[0], newest];
        var stay = Fitting([.. verified.Where(bundle => asked.Contains(bundle) || always.Contains(bundle))], always, rules.MaxTotalBytes);
        return
        [
            .. all.Where(bundle => bundle.IsVerified ? !stay.Contains(bundle) : IsOlder(bundle, newest))
                .OrderBy(bundle => bundle.Record?.CreatedAt)
                .ThenBy(bundle => bundle.Name, StringComparer.Ordinal),
        ];
    }

    /// <summary>
    /// Selects the backups to delete, in such a way that forged metadata files can't cause the deletion of a genuine backup. The retention
    /// rules are applied separately to the backups signed by the cluster CA. Any other backup predates signing or a CA rotation, or is
    /// forged. Such a backup can expire only if its etcd revision is at most that of the oldest signed backup. With a higher revision, it
    /// was not made by this cluster, so it is ignored and kept for an administrator to examine.
    /// </summary>
    /// <param name="bundles">All bundles of one etcd cluster.</param>
    /// <param name="own">The cluster's CAs and keys.</param>
    /// <returns>The bundles to remove, oldest first; empty unless a signed and verified bundle exists.</returns>
    public static IReadOnlyList<StoredBundle> Remove(
        IEnumerable<StoredBundle> bundles,
        SignerSet own,
        BackupRetention rules,
        DateTimeOffset now
    )
    {
        var all = bundles.ToLookup(bundle => bundle.IsSignedBy(own));
        var signed = all[true].ToList();
        if (!signed.Any(bundle => bundle.IsVerified))
            return [];
        var oldest = signed.Where(bundle => bundle.IsVerified).Min(bundle => bundle.Record!.Revision);
        var before = all[false].Where(bundle => bundle.Record is { } record && record.Revision <= oldest).ToHashSet();
        return [.. Remove([.. signed, .. before], rules, now).Where(before.Contains), .. Remove(signed, rules, now)];
    }

    private static bool IsFutureDated(StoredBundle bundle, DateTimeOffset now) => bundle.Record!.CreatedAt - now > Tolerance;

    private static bool IsKeepAll(BackupRetention rules) => rules is { Last: 0, Hourly: 0, Daily: 0, Weekly: 0 };

    private static HashSet<StoredBundle> AskedFor(IReadOnlyList<StoredBundle> newestFirst, BackupRetention rules) =>
        [
            .. newestFirst.Take(rules.Last),
            .. NewestOfEach(newestFirst, rules.Hourly, moment => moment.ToString("yyyyMMddHH", CultureInfo.InvariantCulture)),
            .. NewestOfEach(newestFirst, rules.Daily, moment => moment.ToString("yyyyMMdd", CultureInfo.InvariantCulture)),
            .. NewestOfEach(newestFirst, rules.Weekly, moment => $"{ISOWeek.GetYear(moment)}-{ISOWeek.GetWeekOfYear(moment)}"),
        ];

    private static IEnumerable<StoredBundle> NewestOfEach(
        IEnumerable<StoredBundle> newestFirst,
        int count,
        Func<DateTime, string> period
    ) => newestFirst.DistinctBy(bundle => period(bundle.Record!.CreatedAt.UtcDateTime)).Take(count);

    private static HashSet<StoredBundle> Fitting(IReadOnlyList<StoredBundle> newestFirst, HashSet<StoredBundle> always, long limit)
    {
        if (limit == 0)
            return [.. newestFirst];
        var (stay, total) = (new HashSet<StoredBundle>(always), always.Sum(bundle => bundle.SizeBytes));
        foreach (var bundle in newestFirst.Where(bundle => !always.Contains(bundle)))
        {
            // Stop at the first backup over the size limit, even if an older one fits, so that the kept range has no gaps.
            total += bundle.SizeBytes;
            if (total > limit)
                break;
            stay.Add(bundle);
        }

        return stay;
    }

    // Compares bundles by their metadata file, which even a bundle of the wrong size has. Without one, compares names: they sort by time.
    private static bool IsOlder(StoredBundle bundle, StoredBundle newest) =>
        bundle.Record is { } record
            ? record.Revision < newest.Record!.Revision
                || (record.Revision == newest.Record.Revision && record.CreatedAt < newest.Record.CreatedAt)
            : string.CompareOrdinal(bundle.Name, newest.Name) < 0;
}
