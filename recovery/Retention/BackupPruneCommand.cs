using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Retention;

/// <summary><c>cpctl backup prune</c>: removes the full and continuous backups' files that the retention rules no longer keep.</summary>
/// <param name="report">Receives the name of each expired bundle and the outcome of its deletion.</param>
public sealed class BackupPruneCommand(BackupOpenDependencies access, Func<string, FileDeletionResult, Task> report)
{
    /// <summary>
    /// The advice shown when a versioned bucket keeps the content of deleted backups (<see cref="FileDeletionResult.Hidden"/>).
    /// </summary>
    public const string HiddenRemedy =
        "Grant s3:ListBucketVersions and s3:DeleteObjectVersion, or let a lifecycle rule of the bucket expire noncurrent versions.";

    /// <param name="place">The location to prune; null for the destination in spec.backup. A directory means one on this node.</param>
    /// <param name="rules">The retention rules; null for those in spec.backup.</param>
    /// <param name="keepFor">
    /// How long segments are kept. If null, spec.backup decides; but if <paramref name="rules"/> is given, all segments are kept.
    /// </param>
    /// <param name="dryRun">Removes nothing.</param>
    /// <returns>The number of bundles removed, the number found, the number of segments removed, and the location.</returns>
    public async Task<(int Gone, int All, int Segments, string Location)> RunAsync(
        string? place,
        BackupRetention? rules,
        TimeSpan? keepFor,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var places = new BundleStoreOpener(access);
        var configured = place is null || rules is null ? await places.ConfiguredAsync(cancellationToken) : null;
        var spec = configured?.Spec.Backup;
        using var store = place is not null
            ? await places.OpenAsync(place, cancellationToken)
            : await places.OpenAsync(spec?.Destination ?? throw Unconfigured("no destination"), cancellationToken);
        var wanted = rules ?? spec?.Retention ?? throw Unconfigured("no retention rules");
        return await BackupErrorTranslator.ExplainAsync(store.Location, async () =>
        {
            // Several clusters may share a destination, including a cluster and one restored from it. If the user names a location, each
            // cluster's bundles are pruned separately and its newest stays. Otherwise only this cluster's bundles are pruned.
            var all = await store.ListAsync(cancellationToken);
            var own = SignerSet.TryLoad(access.Services.Paths);
            var now = access.Services.Time.GetUtcNow();
            var window = keepFor ?? (rules is null ? BundleStorePruner.WindowOf(spec) : TimeSpan.MaxValue);
            var (removed, segments) = (0, 0);
            var ofEachEtcd = all.Where(bundle =>
                    bundle.Record is { } record && (place is not null || record.EtcdClusterId == EtcdClusterIdOf(configured!))
                )
                .GroupBy(bundle => (bundle.Record!.Cluster, bundle.Record.EtcdClusterId, bundle.Record.Epoch));
            foreach (var some in ofEachEtcd)
            {
                var pruning = new BundleStorePruner(store, wanted, window, own?.ClusterId == some.Key.Cluster ? own : null)
                {
                    IsDryRun = dryRun,
                };
                var pruned = await pruning.RunAsync([.. some], now, cancellationToken);
                segments += pruned.Segments;
                foreach (var (name, outcome) in pruned.Bundles)
                {
                    removed += outcome == FileDeletionResult.Locked ? 0 : 1;
                    await report(name, outcome);
                }
            }

            return (removed, all.Count, segments, store.Location);
        });
    }

    private static string EtcdClusterIdOf(ControlPlane controlPlane) =>
        controlPlane.Status?.Etcd?.ClusterId
        ?? throw new CpctlException(
            ExitCode.Failed,
            "the bundles of this cluster can't be identified",
            "status.etcd.clusterId of the ControlPlane is not set yet",
            "Run the command again when `cpctl status` shows the etcd members, or specify the place."
        );

    private static CpctlException Unconfigured(string what) =>
        new(
            ExitCode.BadInput,
            $"{what} to apply",
            "spec.backup of the ControlPlane is not set",
            "Specify the place and at least one of --last, --hourly, --daily, --weekly and --max-total-bytes."
        );
}
