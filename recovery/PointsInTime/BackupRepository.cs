using Cpctl.Api.Contract;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>
/// The backups of one cluster at a location that a user has named: a directory, a bucket, or one bundle in either. Files that fail a check
/// are skipped and reported to the user.
/// </summary>
internal sealed class BackupRepository : IDisposable
{
    private readonly BackupOpenDependencies _access;
    private readonly BundleStore _store;
    private readonly IReadOnlyList<string> _identities;
    private readonly IReadOnlyList<IAgeIdentity> _keys;
    private readonly Dictionary<string, StoredBundle> _bundles;
    private readonly List<(StoredBundle Bundle, CpctlException Error)> _failures = [];
    private int _applied;

    private BackupRepository(
        BackupOpenDependencies access,
        BundleStore store,
        IReadOnlyList<string> identities,
        IReadOnlyList<IAgeIdentity> keys,
        IEnumerable<StoredBundle> bundles,
        BackupCatalog past
    )
    {
        (_access, _store, _identities, _keys, Past) = (access, store, identities, keys, past);
        _bundles = bundles.ToDictionary(bundle => bundle.Name, StringComparer.Ordinal);
    }

    /// <summary>The backups at the location, without the files that were skipped because they failed a check.</summary>
    public BackupCatalog Past
    {
        get
        {
            if (_applied != Skipped.Count)
                (field, _applied) = (field.Without(Skipped.Has), Skipped.Count);
            return field;
        }
        private set;
    }

    public SkippedFiles Skipped { get; } = new();

    /// <summary>The bundles that could not be opened.</summary>
    public IReadOnlyList<(StoredBundle Bundle, CpctlException Error)> Failures => _failures;

    /// <summary>The per-file decryption keys that a workstation sent to this node; null if the user gave private keys.</summary>
    private FileKeyIdentity? FileKeys => _keys is [FileKeyIdentity only] ? only : null;

    /// <summary>Whether the location is one file, and not a directory or a bucket's folder.</summary>
    public static bool IsBundle(string location) =>
        BundleStoreOpener.IsBucket(location)
            ? BundleMetadata.IsBundleName(BundleStoreOpener.Split(location).Name)
            : !Directory.Exists(location);

    /// <exception cref="CpctlException">Exit code 2: the location has no verified bundle, or bundles of several clusters.</exception>
    public static async Task<BackupRepository> OpenAsync(
        BackupOpenDependencies access,
        BackupSource source,
        CancellationToken cancellationToken
    )
    {
        var (place, only) = IsBundle(source.Location) ? BundleStoreOpener.Split(source.Location) : (source.Location, null);
        var keys = AgeKeyReader.ReadAny(source.Identities);
        var store = await new BundleStoreOpener(access).OpenAsync(place, cancellationToken);
        try
        {
            return await BackupErrorTranslator.ExplainAsync(place, async () =>
            {
                var bundles = (await store.ListAsync(cancellationToken)).Where(bundle => only is null || bundle.Name == only).ToList();
                if (keys is [FileKeyIdentity seen])
                    bundles.RemoveAll(bundle => !seen.Listed.Contains(bundle.Name));
                var past = await BackupCatalog.ReadAsync(store, bundles, cancellationToken);
                var location = new BackupRepository(
                    access,
                    store,
                    source.Identities,
                    keys,
                    bundles,
                    new(past.BaseBackups) { Place = place }
                );
                var cluster = await location.ClusterAsync(source.Location, cancellationToken);
                foreach (var bundle in bundles.Where(bundle => bundle is { IsVerified: false, Record: not null }))
                {
                    var why = $"it has {bundle.SizeBytes} bytes, but its record says {bundle.Record!.SizeBytes}";
                    location.Fail(
                        bundle,
                        new(ExitCode.Failed, $"{bundle.Name} is damaged", why, "Use another copy of it, or an earlier backup.")
                    );
                }

                if (only is null)
                    location.Past = await location.Past.WithFoldersAsync(store, cluster, cancellationToken);
                if (location.FileKeys is { } fileKeys)
                    location.Past = location.Past.Without(fileKeys.IsLaterSegment);
                return location;
            });
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Opens and verifies a bundle, and prepares to read the segments that follow it. The caller disposes the bundle.</summary>
    /// <exception cref="CpctlException">
    /// As <see cref="BackupFileOpener"/>, or exit code 1: the bundle does not match its metadata file.
    /// </exception>
    public async Task<(OpenedBundle Bundle, SegmentChainReader Chain)> OpenAsync(BaseBackup baseBackup, CancellationToken cancellationToken)
    {
        var bundle = await BackupFileOpener.OpenAsync(_access, NameOf(baseBackup), _identities, cancellationToken);
        if (Mismatch(_bundles[baseBackup.Record.File], bundle) is not { } why)
        {
            return (
                bundle,
                new SegmentChainReader(_store, baseBackup, bundle, (_, stanzas) => AgeHeader.Unwrap(stanzas, _keys), Skipped.Add)
            );
        }

        bundle.Dispose();
        throw new CpctlException(ExitCode.Failed, $"{NameOf(baseBackup)} is damaged", why, "Use another copy of it, or an earlier backup.");
    }

    /// <returns>Null if the bundle can't be opened, and is skipped from now on.</returns>
    /// <exception cref="CpctlException">
    /// Exit code 4: the store does not answer. Exit code 1: the workstation neither sent the bundle's key nor rejected the bundle.
    /// </exception>
    public async Task<(OpenedBundle Bundle, SegmentChainReader Chain)?> TryOpenAsync(
        BaseBackup baseBackup,
        CancellationToken cancellationToken
    )
    {
        if (FileKeys is { } fileKeys && !fileKeys.Chosen.Contains(baseBackup.Record.File))
        {
            // Skip a bundle only if the workstation rejected it. Skipping one whose key is merely missing would restore an older state.
            var rejected = fileKeys.Rejected.GetValueOrDefault(baseBackup.Record.File) ?? throw NotChosen(baseBackup);
            Fail(_bundles[baseBackup.Record.File], new(ExitCode.Failed, rejected.What, rejected.Why, rejected.Remedy));
            return null;
        }

        try
        {
            return await OpenAsync(baseBackup, cancellationToken);
        }
        catch (CpctlException e) when (e.Code != ExitCode.Unreachable)
        {
            Fail(_bundles[baseBackup.Record.File], e);
            return null;
        }
    }

    /// <summary>
    /// Checks the cluster's signature on the bundles, and on the newest and oldest segments, that could change which bundle is chosen.
    /// Files that fail the check are skipped from now on.
    /// </summary>
    /// <param name="etcds">Selects, by id, the etcd clusters whose files are checked.</param>
    /// <param name="chosen">The bundle that was opened, and the segments that were read.</param>
    /// <param name="matters">Selects, by revision and time, the files that could change the choice. No other is read or reported.</param>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task VerifyAsync(
        Func<string, bool> etcds,
        (BaseBackup BaseBackup, SegmentChainReader Chain) chosen,
        Func<long, DateTimeOffset, bool> matters,
        CancellationToken cancellationToken
    )
    {
        var signers = chosen.Chain.Signers;
        var unsigned = Past
            .BaseBackups.Where(baseBackup => etcds(baseBackup.Etcd) && baseBackup.Record != chosen.BaseBackup.Record)
            .Where(baseBackup => !signers.Any(_bundles[baseBackup.Record.File].IsSignedBy))
            .ToDictionary(baseBackup => baseBackup.Record.File, baseBackup => baseBackup.Record, StringComparer.Ordinal);

        // Warn only about unsigned bundles that could be chosen. Older ones may predate a CA rotation, and are dropped silently.
        foreach (var record in unsigned.Values.Where(record => matters(record.Revision, record.CreatedAt)))
            Skipped.Add(record.File, "its record is not signed by the cluster's CA");

        foreach (var (history, chains) in Past.Segments.Where(pair => etcds(pair.Key.EtcdClusterId)))
        {
            var store = new SegmentStore(_store, history);
            var claims = chains.All.Select(segment => segment.Name).Where(name => matters(name.Last, name.Until)).ToList();
            foreach (var order in new[] { claims.OrderByDescending(name => name.Until), claims.OrderBy(name => name.After) })
            {
                await store.FirstGenuineAsync(
                    order.Where(name => !Skipped.Has(history.PathOf(name))),
                    signers,
                    Skipped.Add,
                    cancellationToken
                );
            }
        }

        if (unsigned.Count > 0)
            Past = Past.Without(unsigned.ContainsKey);
    }

    /// <summary>Whether the workstation has neither sent a bundle's key nor rejected the bundle.</summary>
    public bool LacksKeyOf(BaseBackup one) =>
        FileKeys is { } keys && !keys.Chosen.Contains(one.Record.File) && !keys.Rejected.ContainsKey(one.Record.File);

    public string NameOf(BaseBackup baseBackup) => Past.NameOf(baseBackup);

    public void Dispose() => _store.Dispose();

    /// <summary>Describes how a bundle differs from its metadata file; null if they match.</summary>
    private static string? Mismatch(StoredBundle stored, OpenedBundle bundle) =>
        stored.Record!.Mismatch(bundle.Report.Manifest)
        ?? (bundle.Origin.IsSigned && !stored.IsSignedBy(bundle.Signers) ? "its record is not signed by the cluster's CA" : null);

    /// <summary>Builds the error for a backup that this node would restore, but whose key the workstation did not send.</summary>
    private CpctlException NotChosen(BaseBackup baseBackup) =>
        new(
            ExitCode.Failed,
            $"this node has no key for {NameOf(baseBackup)}",
            $"the workstation unlocked another bundle, which does not lead to the moment{(Skipped.Text is { } text ? $"; {text}" : "")}",
            $"To use this bundle, specify {NameOf(baseBackup)} in place of the location, and give --at."
        );

    private void Fail(StoredBundle bundle, CpctlException error)
    {
        _failures.Add((bundle, error));
        Skipped.Add(bundle.Name, error.Why);
    }

    /// <summary>
    /// Returns the one cluster that the backups belong to. If their metadata names several, only clusters with a decryptable bundle count.
    /// </summary>
    private async Task<Guid> ClusterAsync(string location, CancellationToken cancellationToken)
    {
        var claimed = Past.BaseBackups.ToLookup(baseBackup => baseBackup.Record.Cluster);
        if (claimed.Count == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is no backup at {location}",
                "it has no verified bundle with its record (NAME.json)",
                "Specify the directory or the bucket of spec.backup.destination. `cpctl backup list LOCATION` shows what it has."
            );
        }

        foreach (var baseBackups in claimed.Where(_ => claimed.Count > 1))
        {
            foreach (var baseBackup in baseBackups)
            {
                // Stop at the first bundle that the workstation did not reject, because it tried the bundles in the same order.
                if (FileKeys?.Rejected.ContainsKey(baseBackup.Record.File) == false)
                    break;
                using var bundle = (await TryOpenAsync(baseBackup, cancellationToken))?.Bundle;
                if (bundle is not null)
                    break;
            }
        }

        return Past.BaseBackups.Select(baseBackup => baseBackup.Record.Cluster).Distinct().ToList() is [var only]
            ? only
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{Past.Place} has the backups of {claimed.Count} clusters",
                "nothing says which one you mean",
                $"Specify a bundle from before the moment instead. `cpctl backup list {Past.Place} -o yaml` shows the cluster of each."
            );
    }
}
