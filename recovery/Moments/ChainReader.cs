using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Moments;

/// <summary>
/// Reads the changes between a bundle and a moment. Each segment must continue the one before, and be signed by a CA that the bundle or
/// an earlier segment has.
/// </summary>
/// <param name="unwrap">Returns the file key of a segment.</param>
internal sealed class ChainReader(
    BundleStore store,
    Anchor anchor,
    OpenedBundle bundle,
    Func<SegmentName, IReadOnlyList<AgeStanza>, byte[]?> unwrap
)
{
    /// <summary>The size of the segments that are fetched ahead, beyond the first.</summary>
    private const long ReadAhead = 16 << 20;

    private readonly List<SignerSet> _signers = [bundle.Signers];
    private string? _previous;

    /// <summary>The cluster's keys as of the bundle and each later change of them, oldest first.</summary>
    public IReadOnlyList<SignerSet> Signers => _signers;

    /// <summary>The revision that was reached.</summary>
    public long Revision { get; private set; } = bundle.Revision;

    /// <summary>When the writer saw that revision, or the last one before it whose changes it kept.</summary>
    public DateTimeOffset Time { get; private set; } = bundle.Time;

    public int Segments { get; private set; }

    /// <exception cref="CpctlException">Failed (1): a segment is damaged, foreign or out of order.</exception>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task ReadAsync(Moment moment, ChangeVisitor visit, CancellationToken cancellationToken)
    {
        var made = bundle.Report.Manifest;
        if (
            (anchor.Record.Revision, anchor.Record.Cluster, anchor.Record.EtcdClusterId ?? made.Cluster.EtcdClusterId)
            != (made.Snapshot.Revision, made.Cluster.Id, made.Cluster.EtcdClusterId)
        )
        {
            throw new BundleException($"it has revision {made.Snapshot.Revision} of etcd {made.Cluster.EtcdClusterId}, unlike its record");
        }

        if (anchor.History is not { } history)
            return;

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (segments, waiting) = (new SegmentStore(store, history), new Queue<StoredSegment>(anchor.Towards(moment)));
        var fetching = new Queue<(StoredSegment Stored, Task<Segment> Fetch)>();
        try
        {
            while (waiting.Count + fetching.Count > 0)
            {
                while (HasRoom(fetching) && waiting.TryDequeue(out var next))
                    fetching.Enqueue((next, Task.Run(() => segments.ReadAsync(next.Name, stop.Token), stop.Token)));

                var (stored, fetch) = fetching.Dequeue();
                try
                {
                    Read(await fetch, moment, visit);
                }
                catch (Exception e) when (e is InvalidDataException or FileNotFoundException)
                {
                    var why = $"segment {history.Folder}/{stored.Name}: {e.Message}";
                    throw StoredPast.Short(ExitCode.Failed, moment, why, Revision, Time, e);
                }
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(fetching.Select(Task (one) => one.Fetch)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static bool HasRoom(Queue<(StoredSegment Stored, Task<Segment> Fetch)> fetching) =>
        fetching.Count < SegmentStore.Parallelism && fetching.Sum(one => one.Stored.SizeBytes) < ReadAhead;

    private void Read(Segment segment, Moment moment, ChangeVisitor visit)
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
                if (change.Revision <= after || !moment.Includes(change.Revision, change.Seen))
                    return;

                visit(change);
                (revision, time) = (change.Revision, change.Seen);
            });
        if (signers?.Generation > _signers[^1].Generation)
            _signers.Add(signers);

        (Revision, Time) = moment.Includes(header.Last, header.Until) ? (header.Last, header.Until) : (moment.Revision ?? revision, time);
        (_previous, Segments) = (segment.Hash, Segments + 1);
    }
}
