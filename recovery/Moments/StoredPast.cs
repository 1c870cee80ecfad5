using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.Moments;

/// <summary>What a destination's listing says about the past: its verified bundles, each with the segments that follow it. Pure.</summary>
internal sealed class StoredPast(IReadOnlyList<Anchor> anchors)
{
    public IReadOnlyList<Anchor> Anchors => anchors;

    /// <summary>The spans in which every moment can be restored, oldest first. Each lists its bundles in the order of revisions.</summary>
    public IEnumerable<IReadOnlyList<Anchor>> Spans =>
        from anchor in anchors
        where anchor.End is not null
        group anchor by (anchor.History, anchor.End) into span
        orderby span.Key.End!.Until
        select (IReadOnlyList<Anchor>)[.. span.OrderBy(anchor => anchor.Record.Revision)];

    /// <exception cref="IOException">The destination can't be read.</exception>
    public static async Task<StoredPast> ReadAsync(
        BundleStore store,
        IEnumerable<StoredBundle> bundles,
        CancellationToken cancellationToken
    )
    {
        var found = new List<Anchor>();
        foreach (var ofOneEtcd in bundles.Where(bundle => bundle.IsVerified).GroupBy(bundle => EtcdHistory.Of(bundle.Record!)))
        {
            var chains = ofOneEtcd.Key is { } history ? await new SegmentStore(store, history).ListAsync(cancellationToken) : new([]);
            found.AddRange(ofOneEtcd.Select(bundle => new Anchor(bundle.Record!, chains)));
        }

        return new StoredPast(found);
    }

    /// <summary>Chooses the newest bundle from which segments lead to a moment.</summary>
    /// <exception cref="CpctlException">Bad input (2): nothing is stored for that moment. Failed (1): a segment is missing.</exception>
    public Anchor Choose(Moment moment)
    {
        // A snapshot is taken some time between a bundle's start and its verification, so only the later time is safe.
        var best = anchors
            .Where(anchor => moment.Includes(anchor.Record.Revision, anchor.Record.VerifiedAt))
            .OrderByDescending(anchor => anchor.Reaches(moment))
            .ThenByDescending(anchor => anchor.Record.Epoch)
            .ThenByDescending(anchor => anchors.Where(other => other.History == anchor.History).Max(other => other.Record.CreatedAt))
            .ThenByDescending(anchor => anchor.Reaches(moment) ? 0 : anchor.Last)
            .ThenByDescending(anchor => anchor.Record.Revision)
            .FirstOrDefault();
        if (best is null)
        {
            var first = anchors.MinBy(anchor => anchor.Record.VerifiedAt)!.Record;
            throw new CpctlException(
                ExitCode.BadInput,
                $"{moment} can't be reached",
                $"the backups begin later, with revision {first.Revision} at {Rfc3339.Milliseconds(first.VerifiedAt)}",
                "Choose a later moment. `cpctl backup list LOCATION` shows the spans that can be restored."
            );
        }

        var (last, until, later) = (best.Last, best.End?.Until ?? best.Record.CreatedAt, best.Beyond);
        return best.Reaches(moment) || (moment == Moment.Latest && later is null) ? best
            : later is null ? throw Short(ExitCode.BadInput, moment, "nothing later is stored", last, until)
            : throw Short(ExitCode.Failed, moment, $"no segment continues after revision {last}; the next one is {later}", last, until);
    }

    /// <summary>The error for a moment beyond the end of a chain, which names the last one that can be reached.</summary>
    public static CpctlException Short(
        ExitCode code,
        Moment moment,
        string why,
        long last,
        DateTimeOffset until,
        Exception? cause = null
    ) =>
        new(
            code,
            $"{moment} can't be reached",
            why,
            $"The last moment before that is {Rfc3339.Milliseconds(until)}: use --at {last}. "
                + "`cpctl backup list LOCATION` shows the spans that can be restored.",
            cause
        );
}

/// <summary>A verified bundle, and the segments of its etcd.</summary>
internal sealed record Anchor(BundleRecord Record, SegmentChains Chains)
{
    public EtcdHistory? History => EtcdHistory.Of(Record);

    /// <summary>The last segment of the chain that follows the bundle; null if none does.</summary>
    public SegmentName? End { get; } = Chains.EndAfter(Record.Revision);

    /// <summary>The last revision that can be reached from the bundle.</summary>
    public long Last => End?.Last ?? Record.Revision;

    /// <summary>The first segment after a gap at the end of the chain; null if nothing later is stored.</summary>
    public SegmentName? Beyond => Chains.All.Select(segment => segment.Name).Where(name => name.Last > Last).MinBy(name => name.After);

    public bool Reaches(Moment moment) =>
        moment.Revision == Record.Revision || (End is { } end && (moment.IsReachedBy(end) || moment.Time == end.Until));

    /// <summary>The segments that lead from the bundle to a moment, or as far towards it as they go.</summary>
    public IEnumerable<StoredSegment> Towards(Moment moment)
    {
        foreach (var segment in moment.Revision == Record.Revision ? [] : Chains.After(Record.Revision))
        {
            yield return segment;
            if (moment.IsReachedBy(segment.Name))
                yield break;
        }
    }
}
