using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>Waits until the continuous backup has stored what has happened in the running cluster so far.</summary>
internal static class ContinuousBackupCatchUpWaiter
{
    public static string Progress => "checking that the backup has the cluster's latest changes";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan UploadTime = TimeSpan.FromSeconds(2);

    /// <summary>Says why the cluster's backup may lack its latest changes, and what to do; null if nothing suggests that.</summary>
    public static async Task<string?> WhyStaleAsync(BackupOpenDependencies access, string location, CancellationToken cancellationToken)
    {
        if (BackupRepository.IsBundle(location))
            return null;

        var cluster = await new BundleStoreOpener(access).ConfiguredAsync(cancellationToken);
        var behind = cluster.Status?.Conditions.FirstOrDefault(one => one is { Type: "ChangesStored", Status: not ConditionStatus.True });
        return cluster.Spec.Backup?.Continuous is null ? "The continuous backup is off: set spec.backup.continuous, and run `cpctl apply`."
            : PauseAnnotation.IsBackupPaused(cluster) ? "The continuous backup is paused: run `cpctl backup resume`."
            : behind is null ? null
            : $"The continuous backup is behind: {behind.Message}.";
    }

    /// <summary>
    /// Waits until the continuous backup has the cluster's current revision, for at most one backup interval plus the upload time. Changes
    /// that are still not stored by then are only status heartbeats, for which no segment is written.
    /// </summary>
    public static async Task RunAsync(BackupOpenDependencies access, string location, CancellationToken cancellationToken)
    {
        var (opener, time) = (new BundleStoreOpener(access), access.Services.Time);
        var cluster = BackupRepository.IsBundle(location) ? null : await opener.ConfiguredAsync(cancellationToken);
        if (cluster?.Spec.Backup?.Continuous is not { } spec || PauseAnnotation.IsBackupPaused(cluster))
            return;

        _ = GoDuration.TryParse(spec.Interval, out var interval);
        using var client = access.Connect();
        var list = await ApiErrorTranslator.ExplainAsync(() => client.TryGetAsync("/api/v1/namespaces?limit=1", cancellationToken));
        var present = long.Parse((string?)list?["metadata"]?["resourceVersion"] ?? "0", CultureInfo.InvariantCulture);
        var start = time.GetTimestamp();
        using var store = await opener.OpenAsync(location, cancellationToken);
        while (await BackupErrorTranslator.ExplainAsync(location, IsBehindAsync) && time.GetElapsedTime(start) < interval + UploadTime)
            await Task.Delay(Poll, time, cancellationToken);

        async Task<bool> IsBehindAsync() =>
            (await BackupCatalog.ReadAsync(store, await store.ListAsync(cancellationToken), cancellationToken))
                .NewestFirst.FirstOrDefault()
                ?.Last < present;
    }
}
