using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>
/// Reads the changes between a bundle and a point in time. Each segment must continue the previous one, and be signed by a CA from the
/// bundle or an earlier segment.
/// </summary>
/// <param name="unwrap">Returns the file key of a segment.</param>
/// <param name="skip">Receives the path of each file that the cluster did not write, and why; null makes such a file an error.</param>
internal sealed class SegmentChainReader(
    BundleStore store,
    BaseBackup baseBackup,
    OpenedBundle bundle,
    Func<SegmentName, IReadOnlyList<AgeStanza>, byte[]?> unwrap,
    Action<string, string>? skip = null
)
{
    /// <summary>The total size of the segments that are prefetched, not counting the first.</summary>
    private const long ReadAhead = 16 << 20;

    /// <summary>
    /// The size limit of a segment, which is read into memory. A writer ends a segment after each MiB, but never inside a transaction.
    /// </summary>
    private const long LargestSegment = 1 << 30;

    private readonly List<SignerSet> _signers = [bundle.Signers];
    private string? _previous;

    /// <summary>The cluster's CAs and keys as of the bundle, then each later version found in the segments, oldest first.</summary>
    public IReadOnlyList<SignerSet> Signers => _signers;

    /// <summary>The last etcd revision that was read from the segments, or else the bundle's revision.</summary>
    public long Revision { get; private set; } = bundle.Revision;

    /// <summary>When the continuous backup received the last stored change up to <see cref="Revision"/>.</summary>
    public DateTimeOffset Time { get; private set; } = bundle.Time;

    public int Segments { get; private set; }

    /// <summary>The last segment that was read; null if there is none.</summary>
    public SegmentName? End { get; private set; }

    /// <exception cref="CpctlException">Exit code 1: a segment is damaged, out of order or not from this cluster.</exception>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task ReadAsync(PointInTime pointInTime, ChangeVisitor visit, CancellationToken cancellationToken)
    {
        if (baseBackup.History is not { } history)
            return;

        var (segments, rest) = (new SegmentStore(store, history), baseBackup);
        while (await FollowAsync(segments, rest.SegmentsTo(pointInTime), pointInTime, visit, cancellationToken) is var (name, failure))
        {
            if (
                skip is null
                || failure is FileNotFoundException
                || await segments.FirstGenuineAsync([name], [_signers[^1]], skip, cancellationToken) is not null
            )
            {
                throw BackupCatalog.Short(
                    ExitCode.Failed,
                    pointInTime,
                    $"segment {history.PathOf(name)}: {failure.Message}",
                    Revision,
                    Time,
                    failure
                );
            }

            // Choose the remaining segments again without the forged one, which may have displaced a genuine segment for these revisions.
            rest = new BaseBackup(baseBackup.Record with { Revision = Revision }, new(rest.Chains.All.Where(other => other.Name != name)));
            _previous = null;
        }
    }

    /// <returns>The first rejected segment, or null. No change from a forged segment reaches the visitor.</returns>
    private async Task<(SegmentName Name, Exception Failure)?> FollowAsync(
        SegmentStore segments,
        IEnumerable<StoredSegment> route,
        PointInTime pointInTime,
        ChangeVisitor visit,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (waiting, fetching) = (new Queue<StoredSegment>(route), new Queue<(StoredSegment Stored, Task<Segment> Fetch)>());
        try
        {
            while (waiting.Count + fetching.Count > 0)
            {
                while (HasRoom(fetching) && waiting.TryDequeue(out var next))
                    fetching.Enqueue((next, Task.Run(() => FetchAsync(next), stop.Token)));

                var (stored, fetch) = fetching.Dequeue();
                try
                {
                    Read(await fetch, pointInTime, visit);
                }
                catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
                {
                    return (stored.Name, e);
                }
            }

            return null;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(fetching.Select(Task (one) => one.Fetch)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Task<Segment> FetchAsync(StoredSegment stored) =>
            stored.SizeBytes <= LargestSegment
                ? segments.ReadAsync(stored.Name, stop.Token)
                : throw new InvalidDataException("it is too large");
    }

    private static bool HasRoom(Queue<(StoredSegment Stored, Task<Segment> Fetch)> fetching) =>
        fetching.Count < SegmentStore.Parallelism && fetching.Sum(one => one.Stored.SizeBytes) < ReadAhead;

    private void Read(Segment segment, PointInTime pointInTime, ChangeVisitor visit)
    {
        var header = segment.Header;
        if (!segment.IsSignedBy(_signers[^1]))
            throw new InvalidDataException("it is not signed by the cluster's CA");

        if (_previous is not null && header.Previous != _previous)
            throw new InvalidDataException("it does not continue the segment before it");

        var (after, revision, time) = (Revision, Revision, Time);
        var signers = segment
            .Open(stanzas => unwrap(segment.Name, stanzas))
            .Read(change =>
            {
                if (change.Revision <= after || !pointInTime.Includes(change.Revision, change.Seen))
                    return;

                visit(change);
                (revision, time) = (change.Revision, change.Seen);
            });
        if (signers?.Generation > _signers[^1].Generation)
            _signers.Add(signers);

        (Revision, Time) = pointInTime.Includes(header.Last, header.Until)
            ? (header.Last, header.Until)
            : (pointInTime.Revision ?? revision, time);
        (_previous, End, Segments) = (segment.Hash, segment.Name, Segments + 1);
    }
}
