using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Retention;

/// <summary>Deletes the expired bundles and segments of one etcd cluster (each restore creates a new one) at a destination.</summary>
/// <param name="keepFor">The continuous backup's retention window; null if there is none.</param>
/// <param name="own">The cluster's CAs, if known. A bundle that they did not sign never causes a signed one to expire.</param>
internal sealed class BundleStorePruner(BundleStore store, BackupRetention rules, TimeSpan? keepFor, SignerSet? own)
{
    /// <summary>Selects what would be deleted, and deletes nothing.</summary>
    public bool IsDryRun { get; init; }

    public static TimeSpan? WindowOf(BackupSpec? spec) =>
        spec?.Continuous is not { } continuous ? null
        : GoDuration.TryParse(continuous.KeepFor, out var keepFor) ? keepFor
        : TimeSpan.MaxValue;

    /// <returns>The names of the expired bundles, each with the outcome of its deletion, and the number of expired segments.</returns>
    /// <exception cref="IOException">The destination can't be read or written.</exception>
    public async Task<(IReadOnlyList<(string Name, FileDeletionResult Outcome)> Bundles, int Segments)> RunAsync(
        IReadOnlyList<StoredBundle> bundles,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var past = await BackupCatalog.ReadAsync(store, bundles, cancellationToken);
        var trusted = bundles.Where(bundle => own is null || bundle.IsSignedBy(own)).Select(bundle => bundle.Record).ToHashSet();

        // End the retention window at the earlier of now and the newest bundle's verification time, so that one clock that is ahead can't
        // expire backups.
        var end = trusted.Max(record => record?.VerifiedAt) is { } verified && verified < now ? verified : now;
        var start = keepFor > end - DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : end - keepFor;
        var window = new RetentionWindowPlanner(past, start, trusted.Contains);
        var expired = own is null ? RetentionPlan.Remove(bundles, rules, now) : RetentionPlan.Remove(bundles, own, rules, now);
        var needed = window.Needed.Select(baseBackup => baseBackup.Record.File).ToHashSet(StringComparer.Ordinal);
        var outcomes = new List<(string Name, FileDeletionResult Outcome)>();
        foreach (var bundle in expired.Where(bundle => !needed.Contains(bundle.Name)))
            outcomes.Add((bundle.Name, IsDryRun ? FileDeletionResult.Done : await store.RemoveAsync(bundle, cancellationToken)));

        var segments = window.Expired(outcomes.Select(one => one.Name).ToHashSet(StringComparer.Ordinal)).ToList();
        return segments.Count == 0 || IsDryRun
            ? (outcomes, segments.Count)
            : (outcomes, await new SegmentStore(store, past.BaseBackups[0].History!).RemoveAsync(segments, cancellationToken));
    }
}
