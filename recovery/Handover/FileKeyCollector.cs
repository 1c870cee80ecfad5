using Cpctl.Api.Contract;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Handover;

/// <summary>
/// Collects the decryption keys of the backup files that <see cref="PointInTimeReader"/>, the change log or undelete will read, choosing
/// files in the same order as they do. A key is added only after the file's decrypted first bytes show that it is the expected file.
/// </summary>
/// <param name="identities">The user's keys.</param>
/// <param name="ask">Reads the backup, on this machine or through the node.</param>
internal sealed class FileKeyCollector(
    IReadOnlyList<AgeIdentity> identities,
    Func<BackupHeaderQuery, CancellationToken, Task<BackupHeaderReply>> ask,
    TimeProvider time
)
{
    /// <summary>The most bytes that one query requests when it fetches the first bytes of many backup segments.</summary>
    private const long BatchBytes = 16 << 20;

    public FileKeyIdentity Identity { get; } = FileKeyIdentity.CreateEmpty();

    /// <summary>Parses a point in time, such as "10m ago", and records the result, so that the node uses the same value.</summary>
    /// <exception cref="CpctlException">Exit code 2: the text is not a point in time.</exception>
    public PointInTime Pin(string text)
    {
        Identity.Moments.TryAdd(text, NewestBackupFinder.Pin(text, time));
        return PointInTime.Parse(Identity.Moments[text], time);
    }

    /// <summary>Collects the decryption key of a backup bundle that is restored without segments.</summary>
    /// <exception cref="CpctlException">Exit code 1: the bundle is encrypted for other keys, or its start is damaged.</exception>
    public async Task AddBundleAsync(string location, byte[] start) =>
        Add(await BackupErrorTranslator.ExplainAsync(location, () => Task.FromResult(DecryptedFilePrefix.Open(start, identities))));

    /// <summary>
    /// Records a listing and returns its backups. If the user's key decrypts bundles of several clusters, returns no backup; the node then
    /// reports the ambiguity to the user.
    /// </summary>
    public async Task<BackupCatalog> ReadAsync(string location, BackupListing listing, CancellationToken cancellationToken)
    {
        var folders = listing.Folders.ToDictionary(pair => pair.Key, pair => SegmentStore.ChainsOf(pair.Value), StringComparer.Ordinal);
        Identity.Listed.UnionWith(listing.Bundles.Select(bundle => bundle.Name));
        foreach (var (folder, chains) in folders)
        {
            foreach (var name in chains.All.Select(segment => segment.Name.ToString()))
            {
                if (Identity.IsLaterSegment($"{folder}/{name}"))
                    Identity.LastSegments[folder] = name;
            }
        }

        List<BaseBackup> baseBackups =
        [
            .. from bundle in listing.Bundles
            where bundle.IsVerified
            group bundle.Record! by EtcdLineage.Of(bundle.Record!) into records
            let chains = folders.GetValueOrDefault(records.Key?.Folder ?? "") ?? new SegmentChains([])
            from stored in records
            select new BaseBackup(stored, chains),
        ];
        var clusters = baseBackups.ToLookup(baseBackup => baseBackup.Record.Cluster, baseBackup => baseBackup.Record);
        var opened = 0;
        foreach (var records in clusters.Where(_ => clusters.Count > 1))
            opened += await OpensAnyAsync(location, records, cancellationToken) ? 1 : 0;
        return new BackupCatalog(opened > 1 ? [] : baseBackups).Without(Identity.Rejected.ContainsKey);
    }

    /// <summary>Collects the decryption keys for a point in time: those of the closest usable bundle and the segments after it.</summary>
    public async Task AddPointInTimeAsync(string location, BackupCatalog past, PointInTime pointInTime, CancellationToken cancellationToken)
    {
        // The loop ends because each failed iteration rejects one bundle.
        while (past.Best(pointInTime) is { } baseBackup && !await TryAddAsync(location, past, baseBackup, pointInTime, cancellationToken))
            past = past.Without(Identity.Rejected.ContainsKey);
    }

    /// <summary>
    /// Collects the file keys of the segments between two points in time. For each run of segments it also adds the key of one bundle,
    /// because that bundle has the CA that verifies the segments.
    /// </summary>
    public async Task AddChangesAsync(
        string location,
        BackupCatalog past,
        PointInTime since,
        PointInTime until,
        CancellationToken cancellationToken
    )
    {
        foreach (var candidates in past.BundlesBetween(since, until))
        {
            foreach (var baseBackup in candidates)
            {
                if (await TryAddAsync(location, past, baseBackup, until, cancellationToken))
                    break;
            }
        }
    }

    /// <summary>Collects the file keys for a search for deletions: those of the newest bundles, and of the segments after each.</summary>
    public async Task AddNewestAsync(string location, BackupCatalog past, PointInTime since, int most, CancellationToken cancellationToken)
    {
        BaseBackup? newer = null;
        foreach (var one in past.NewestFirst)
        {
            if (!await TryAddAsync(location, past, one, one.Until(newer), cancellationToken))
                continue;
            if (--most == 0 || one.IsBefore(since))
                return;
            newer = one;
        }
    }

    private async Task<bool> OpensAnyAsync(string location, IEnumerable<BundleMetadata> records, CancellationToken cancellationToken)
    {
        foreach (var record in records)
        {
            var answer = await ask(new BackupHeaderQuery(HeaderQueryKind.Starts, location) { Bundle = record.File }, cancellationToken);
            if (await TryOpenAsync(record, answer, cancellationToken) is not null)
                return true;
        }

        return false;
    }

    /// <returns>False if the bundle is rejected. No key was added then.</returns>
    private async Task<bool> TryAddAsync(
        string location,
        BackupCatalog past,
        BaseBackup baseBackup,
        PointInTime pointInTime,
        CancellationToken cancellationToken
    )
    {
        var batches = Batches(baseBackup.AllBranchesTo(pointInTime));

        // If other bundles could be chosen, request this one's hash to verify it now: the node gets only its key, so it can't fall back.
        var query = new BackupHeaderQuery(HeaderQueryKind.Starts, location)
        {
            Folder = baseBackup.History?.Folder,
            WantsHash = past.BaseBackups.Count > 1,
        };
        var first = await ask(query with { Bundle = baseBackup.Record.File, Segments = batches[0] }, cancellationToken);
        if (await TryOpenAsync(baseBackup.Record, first, cancellationToken) is not { } bundle)
            return false;

        Add(bundle);
        Identity.Chosen.Add(baseBackup.Record.File);
        AddSegments(first);
        foreach (var batch in batches.Skip(1))
            AddSegments(await ask(query with { Segments = batch }, cancellationToken));
        return true;
    }

    /// <returns>Null if the bundle is rejected.</returns>
    private async Task<DecryptedFilePrefix?> TryOpenAsync(
        BundleMetadata record,
        BackupHeaderReply answer,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await BackupErrorTranslator.ExplainAsync(record.File, async () =>
            {
                if (answer.Sha256 is { } found && found != record.Sha256)
                    throw new BundleException($"its SHA-256 is {found}, but its record says {record.Sha256}");
                var start = DecryptedFilePrefix.Open(answer.Bundle!, identities);
                var why = record.Mismatch(await BundleReader.ReadManifestAsync(start.Uncompressed(), cancellationToken));
                return why is null ? start : throw new BundleException(why);
            });
        }
        catch (CpctlException e)
        {
            Identity.Rejected[record.File] = new RejectedBundle(e.What, e.Why, e.Remedy);
            return null;
        }
    }

    /// <summary>Collects the decryption key of each backup segment. Skips a full backup that was renamed to look like a segment.</summary>
    private void AddSegments(BackupHeaderReply answer)
    {
        foreach (var body in answer.Segments)
        {
            try
            {
                var start = DecryptedFilePrefix.Open(body, identities);
                if (SegmentBody.MayBeginWith(start.Uncompressed()))
                    Add(start);
            }
            catch (Exception e) when (e is AgeException or InvalidDataException)
            {
                // Ignore the error here: the node checks the file's signature, and then skips or reports the file.
            }
        }
    }

    private void Add(DecryptedFilePrefix file)
    {
        if (file.Key is { } key)
            Identity.Keys[key.Stanza] = key.Bytes;
    }

    /// <returns>The names of the segments, split into batches. Without segments, the result is one empty batch.</returns>
    private static List<List<string>> Batches(IEnumerable<StoredSegment> segments)
    {
        List<List<string>> batches =
        [
            [],
        ];
        var bytes = 0L;
        foreach (var segment in segments)
        {
            if (bytes >= BatchBytes * batches.Count)
                batches.Add([]);
            batches[^1].Add(segment.Name.ToString());
            bytes += Math.Min(segment.SizeBytes, BackupHeaderReader.StartBytes);
        }

        return batches;
    }
}
