using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Segments;

/// <summary>The segments of one etcd at a destination. Every method throws <see cref="IOException"/> if the destination fails.</summary>
internal sealed class SegmentStore(BundleStore bundles, EtcdHistory history)
{
    /// <summary>The number of requests at a time. A day has 17,000 segments, and a request to a bucket takes about 20 ms.</summary>
    public const int Parallelism = 8;

    private readonly IBackupDestination _folder = bundles.Folder(history.Folder);

    /// <param name="first">Leaves out the segments that begin before this revision.</param>
    public async Task<SegmentChains> ListAsync(CancellationToken cancellationToken, long first = 0) =>
        new(
            from file in await _folder.ListAsync(SegmentName.Before(first), cancellationToken)
            let name = SegmentName.TryParse(file.Name)
            where name is not null
            select new StoredSegment(name, file.SizeBytes)
        );

    /// <exception cref="InvalidDataException">It is damaged, renamed, or of another etcd.</exception>
    public async Task<Segment> ReadAsync(SegmentName name, CancellationToken cancellationToken)
    {
        var segment = Segment.Read(name, await _folder.ReadAsync(name.ToString(), cancellationToken));
        return segment.Header.History is var found && found == history
            ? segment
            : throw new InvalidDataException($"it is of cluster {found.Cluster}, etcd {found.EtcdClusterId}, epoch {found.Epoch}");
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
            removed += outcomes.Count(outcome => outcome != Deletion.Locked);
            if (outcomes.Contains(Deletion.Locked))
                break;
        }

        return removed;
    }
}
