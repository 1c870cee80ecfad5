using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Segments;

/// <summary>
/// Lists, reads and deletes the segments of one etcd cluster at a destination. Every method throws <see cref="IOException"/> if the
/// destination fails.
/// </summary>
internal sealed class SegmentStore(BundleStore bundles, EtcdLineage history)
{
    /// <summary>The number of concurrent requests. A day has 17,000 segments, and a request to a bucket takes about 20 ms.</summary>
    public const int Parallelism = 8;

    private const int LargestHeader = 1 << 14;

    private readonly IBackupDestination _folder = bundles.Folder(history.Folder);

    /// <summary>
    /// Lists the etcd clusters that have a segment folder at a destination, even without a bundle. Names are not verified.
    /// </summary>
    public static async Task<IEnumerable<EtcdLineage>> HistoriesAsync(
        BundleStore bundles,
        Guid cluster,
        CancellationToken cancellationToken
    ) => (await bundles.ListFoldersAsync(cancellationToken)).Select(folder => EtcdLineage.OfFolder(cluster, folder)).OfType<EtcdLineage>();

    /// <summary>Orders a folder's segment files into chains, and ignores other files.</summary>
    public static SegmentChains ChainsOf(IEnumerable<StoredFile> files) =>
        new(
            from file in files
            let name = SegmentName.TryParse(file.Name)
            where name is not null
            select new StoredSegment(name, file.SizeBytes)
        );

    /// <param name="first">Segments that begin before this etcd revision are not listed.</param>
    public async Task<SegmentChains> ListAsync(CancellationToken cancellationToken, long first = 0) =>
        ChainsOf(await _folder.ListAsync(SegmentName.Before(first), cancellationToken));

    /// <exception cref="InvalidDataException">The segment is damaged, renamed, or from another etcd cluster.</exception>
    public async Task<Segment> ReadAsync(SegmentName name, CancellationToken cancellationToken)
    {
        var segment = Segment.Read(name, await _folder.ReadAsync(name.ToString(), cancellationToken));
        return segment.Misplaced(history) is { } why ? throw new InvalidDataException(why) : segment;
    }

    /// <summary>Returns the first of the given segments that the cluster signed, or null. Reads only their headers.</summary>
    /// <param name="skip">Receives the path of each segment that was rejected on the way, and the reason.</param>
    public async Task<SegmentName?> FirstGenuineAsync(
        IEnumerable<SegmentName> names,
        IReadOnlyList<SignerSet> signers,
        Action<string, string> skip,
        CancellationToken cancellationToken
    )
    {
        foreach (var some in names.Chunk(Parallelism))
        {
            foreach (var (name, start) in some.Zip(await Task.WhenAll(some.Select(name => StartOfAsync(name, cancellationToken)))))
            {
                if (Segment.Objection(name, history, start, signers) is not { } why)
                    return name;
                skip(history.PathOf(name), why);
            }
        }

        return null;
    }

    public Task AddAsync(Segment segment, CancellationToken cancellationToken) =>
        _folder.StoreAsync(segment.Name.ToString(), new MemoryStream(segment.Content), cancellationToken);

    /// <summary>Deletes segments, oldest first, until one is under Object Lock: the later ones are locked for even longer.</summary>
    /// <returns>How many were deleted.</returns>
    public async Task<int> RemoveAsync(IEnumerable<StoredSegment> segments, CancellationToken cancellationToken)
    {
        var removed = 0;
        foreach (var some in segments.Chunk(Parallelism))
        {
            var outcomes = await Task.WhenAll(some.Select(segment => _folder.DeleteAsync(segment.Name.ToString(), cancellationToken)));
            removed += outcomes.Count(outcome => outcome != FileDeletionResult.Locked);
            if (outcomes.Contains(FileDeletionResult.Locked))
                break;
        }

        return removed;
    }

    private async Task<byte[]> StartOfAsync(SegmentName name, CancellationToken cancellationToken)
    {
        await using var content = await _folder.OpenAsync(name.ToString(), cancellationToken);
        var start = new byte[LargestHeader];
        return start[..await content.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken)];
    }
}
