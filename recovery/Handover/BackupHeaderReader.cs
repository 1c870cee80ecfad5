using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Handover;

/// <summary>Lists backup files and reads their first bytes for <see cref="FileKeyExport"/>, on a node or workstation. Read-only.</summary>
public static class BackupHeaderReader
{
    /// <summary>The subcommand of <c>cpctl for-workstation</c> that answers a query on standard input.</summary>
    public const string Subcommand = "backup-files";

    /// <summary>How much of a file's start is read: one chunk of 64 KiB, plus the headers before it.</summary>
    internal const int StartBytes = 96 * 1024;

    /// <summary>Answers a query on a node. The query and the answer are JSON.</summary>
    /// <exception cref="CpctlException">The backup can't be read.</exception>
    public static async Task<string> AnswerAsync(BackupOpenDependencies access, string json, CancellationToken cancellationToken)
    {
        var (query, paths) = (JsonSerializer.Deserialize(json, FileKeyExportJson.Default.BackupHeaderQuery)!, access.Services.Paths);
        if (query.Kind == HeaderQueryKind.WaitForBackup)
            await ContinuousBackupCatchUpWaiter.RunAsync(access, query.Location, cancellationToken);
        var answer = query.Kind is HeaderQueryKind.UnfinishedRestore or HeaderQueryKind.WaitForBackup
            ? new BackupHeaderReply
            {
                UnfinishedRestore = InPlaceRestoreRecord.TryLoad(paths)?.Backup ?? SavedBootstrapSettings.TryLoad(paths)?.Restored?.Backup,
            }
            : await ReadAsync(query, new BundleStoreOpener(access).OpenAsync, cancellationToken);
        return JsonSerializer.Serialize(answer, FileKeyExportJson.Default.BackupHeaderReply);
    }

    /// <param name="openBucket">May be null if the location is a path.</param>
    /// <exception cref="CpctlException">The backup can't be read.</exception>
    internal static Task<BackupHeaderReply> ReadAsync(
        BackupHeaderQuery query,
        OpenBucket? openBucket,
        CancellationToken cancellationToken
    ) => BackupErrorTranslator.ExplainAsync(query.Location, async () =>
        {
            var (isBundle, isBucket) = (BackupRepository.IsBundle(query.Location), BundleStoreOpener.IsBucket(query.Location));
            if (query.Kind == HeaderQueryKind.BundleOrListing && isBundle && !isBucket)
                return new BackupHeaderReply { Bundle = await StartAsync(File.OpenRead(query.Location), cancellationToken) };

            var (place, only) = isBundle ? BundleStoreOpener.Split(query.Location) : (query.Location, null);
            using var store = isBucket ? await openBucket!(place, cancellationToken) : new BundleStore(new DirectoryDestination(place));
            return query.Kind switch
            {
                HeaderQueryKind.Starts => await StartsAsync(store, query, cancellationToken),
                HeaderQueryKind.BundleOrListing when isBundle => await StartsAsync(store, query with { Bundle = only }, cancellationToken),
                _ => new BackupHeaderReply { Listing = await ListAsync(store, only, cancellationToken) },
            };
        });

    private static async Task<BackupListing> ListAsync(BundleStore store, string? only, CancellationToken cancellationToken)
    {
        var bundles = (await store.ListAsync(cancellationToken)).Where(bundle => bundle.Record is not null).ToList();
        bundles.RemoveAll(bundle => only is not null && bundle.Name != only);
        var histories = only is null
            ? await SegmentStore.HistoriesAsync(store, Guid.Empty, cancellationToken)
            : bundles.Select(bundle => EtcdLineage.Of(bundle.Record!)).OfType<EtcdLineage>();
        var listing = new BackupListing(bundles, []);
        foreach (var history in histories)
            listing.Folders[history.Folder] = await store.Folder(history.Folder).ListAsync(cancellationToken);
        return listing;
    }

    private static async Task<BackupHeaderReply> StartsAsync(
        BundleStore store,
        BackupHeaderQuery query,
        CancellationToken cancellationToken
    )
    {
        var segments = new List<byte[]>();
        foreach (var some in query.Segments.Chunk(SegmentStore.Parallelism))
            segments.AddRange(await Task.WhenAll(some.Select(BodyAsync)));
        if (query.Bundle is not { } bundle)
            return new BackupHeaderReply { Segments = segments };

        string? hash = null;
        if (query.WantsHash && store.LocalDirectory is not null)
        {
            await using var content = await store.OpenAsync(bundle, cancellationToken);
            hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        }

        return new BackupHeaderReply
        {
            Bundle = await StartAsync(await store.OpenAsync(bundle, cancellationToken), cancellationToken),
            Sha256 = hash,
            Segments = segments,
        };

        async Task<byte[]> BodyAsync(string name)
        {
            var start = await StartAsync(await store.Folder(query.Folder!).OpenAsync(name, cancellationToken), cancellationToken);
            return start[(Array.IndexOf(start, (byte)'\n') + 1)..];
        }
    }

    /// <summary>Reads the start of a file, and closes it.</summary>
    private static async Task<byte[]> StartAsync(Stream file, CancellationToken cancellationToken)
    {
        await using (file)
        {
            var start = new byte[StartBytes];
            return start[..await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken)];
        }
    }
}
