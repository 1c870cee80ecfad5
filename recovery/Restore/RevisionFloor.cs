using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Database;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Restore;

/// <summary>The highest known epoch (restore counter) and etcd revision of a cluster. A restore or recovery must exceed both.</summary>
internal sealed record RevisionFloor(long Epoch, long Revision)
{
    public static RevisionFloor None { get; } = new(0, 0);

    public RevisionFloor With(long epoch, long revision) => new(Math.Max(Epoch, epoch), Math.Max(Revision, revision));

    public bool Covers(long epoch, long revision) => epoch <= Epoch && revision <= Revision;
}

/// <summary>
/// Finds the <see cref="RevisionFloor"/> in the backup metadata files and segments that the cluster has signed. A destination that
/// can't be read causes a warning, and never stops a recovery.
/// </summary>
/// <param name="signers">The cluster's CAs and keys that verify those signatures, from the restored data or elsewhere.</param>
/// <param name="data">The data that is being restored, which holds the credentials of buckets.</param>
internal sealed class RevisionFloorReader(IReadOnlyList<SignerSet> signers, IByteSource data, TimeProvider time, Action<string> warn)
{
    /// <summary>The timeout for reading one backup destination. A store that is down would otherwise be retried for a minute.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    private readonly SkippedFiles _skipped = new();
    private readonly HashSet<string> _read = new(StringComparer.Ordinal);
    private RevisionFloor _floor = RevisionFloor.None;

    /// <summary>Finds the highest epoch and etcd revision at the backup's location, and at the destinations in its spec.</summary>
    /// <param name="location">The backup as the user named it.</param>
    /// <param name="patched">The restored cluster's settings, if they may differ from the backup's.</param>
    public static async Task<RevisionFloor> ReadAsync(
        BackupOpenDependencies access,
        string location,
        OpenedBackup backup,
        BackupSpec? patched,
        SignerSet? own,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        var (bundle, facts) = (backup.Bundle, backup.Facts);
        var reader = new RevisionFloorReader(
            own is null ? [bundle.Signers] : [bundle.Signers, own],
            bundle.Snapshot,
            access.Services.Time,
            warn
        );
        reader._floor = new(facts.Epoch, bundle.Revision);

        // Don't search the directory of a local bundle that has no metadata file, because it may not be a backup destination.
        var isBundle = BackupRepository.IsBundle(location);
        if (!isBundle || BundleStoreOpener.IsBucket(location) || File.Exists(location + BundleMetadata.Suffix))
        {
            var place = isBundle ? BundleStoreOpener.Split(location).Place : location;
            await reader.AddAsync(place, token => new BundleStoreOpener(access).OpenAsync(place, token), cancellationToken);
        }

        return await reader.ReadAsync(reader._floor, [facts.ControlPlane.Spec.Backup, patched], cancellationToken);
    }

    /// <summary>Raises the known epoch and revision to the highest ones at the backup destinations of the given specs.</summary>
    public async Task<RevisionFloor> ReadAsync(RevisionFloor known, IEnumerable<BackupSpec?> specs, CancellationToken cancellationToken)
    {
        _floor = known;
        foreach (var destination in specs.SelectMany(spec => spec?.Destinations() ?? []))
        {
            if (destination.IsRemote() || Directory.Exists(destination.Directory))
                await AddAsync(destination.Location(), token => OpenAsync(destination, token), cancellationToken);
        }

        if (_skipped.Text is { } skipped)
            warn($"the new epoch and revision are chosen without some files at the destination: {skipped}");
        return _floor;
    }

    private async Task<BundleStore> OpenAsync(BackupDestination destination, CancellationToken cancellationToken) =>
        new(
            await ConfiguredDestinationOpener.OpenAsync(
                destination,
                name => Task.FromResult(BackupSecretReader.Find(data, name, signers[0].Encryption, cancellationToken)),
                time,
                cancellationToken
            )
        );

    private async Task AddAsync(string place, Func<CancellationToken, Task<BundleStore>> open, CancellationToken cancellationToken)
    {
        if (!_read.Add(place.TrimEnd('/')))
            return;

        using var limit = new TimeoutToken(Limit, time, cancellationToken);
        try
        {
            using var store = await open(limit.Token);
            await AddAsync(store, limit.Token);
        }
        catch (Exception e)
            when (!cancellationToken.IsCancellationRequested
                && e is CpctlException or IOException or InvalidDataException or UnauthorizedAccessException or OperationCanceledException
            )
        {
            var why = limit.TimedOut ? $"it was not read within {Limit.TotalSeconds} s" : e.Message;
            warn(TerminalLine.Of($"the new epoch and revision may not be above those at {place}: {why}"));
        }
    }

    private async Task AddAsync(BundleStore store, CancellationToken cancellationToken)
    {
        var cluster = signers[0].ClusterId;
        var bundles = (await store.ListAsync(cancellationToken)).Where(bundle => bundle.Record?.Cluster == cluster).ToList();
        var signed = bundles.ToLookup(bundle => signers.Any(bundle.IsSignedBy), bundle => bundle.Record!);
        _floor = signed[true].Aggregate(_floor, (floor, record) => floor.With(record.Epoch ?? 1, record.Revision));
        foreach (var history in (await SegmentStore.HistoriesAsync(store, cluster, cancellationToken)).OrderByDescending(one => one.Epoch))
        {
            var segments = new SegmentStore(store, history);
            var higher = (await segments.ListAsync(cancellationToken))
                .All.Reverse()
                .Select(segment => segment.Name)
                .Where(name => !_floor.Covers(history.Epoch, name.Last));
            if (await segments.FirstGenuineAsync(higher, signers, _skipped.Add, cancellationToken) is { } highest)
                _floor = _floor.With(history.Epoch, highest.Last);
        }

        foreach (var record in signed[false].Where(record => !_floor.Covers(record.Epoch ?? 1, record.Revision)))
            _skipped.Add(record.File, "its record is not signed by the cluster's CA");
    }
}
