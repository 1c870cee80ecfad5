using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Segments;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>
/// The backups in a destination's listing: its verified bundles, each with the segments (incremental files) that follow it. Anybody with
/// write access can forge a listing, so <see cref="PointInTimeReader"/> checks the signatures before it trusts a choice. Pure.
/// </summary>
/// <param name="folders">The segments of etcd clusters that have no bundle here; null if they were not listed.</param>
internal sealed class BackupCatalog(IReadOnlyList<BaseBackup> baseBackups, IReadOnlyDictionary<EtcdLineage, SegmentChains>? folders = null)
{
    public IReadOnlyList<BaseBackup> BaseBackups => baseBackups;

    /// <summary>The order in which a search for deletions reads the bundles.</summary>
    public IEnumerable<BaseBackup> NewestFirst => baseBackups.OrderByDescending(one => (one.Record.CreatedAt, one.Record.Revision));

    /// <summary>The segments of each etcd history (an etcd cluster between two restores), with or without a bundle.</summary>
    public IReadOnlyDictionary<EtcdLineage, SegmentChains> Segments { get; } =
        baseBackups
            .Where(baseBackup => baseBackup.History is not null)
            .Select(baseBackup => KeyValuePair.Create(baseBackup.History!, baseBackup.Chains))
            .Concat(folders ?? Enumerable.Empty<KeyValuePair<EtcdLineage, SegmentChains>>())
            .DistinctBy(pair => pair.Key)
            .ToDictionary();

    /// <summary>The directory or bucket, for messages.</summary>
    public string Place { get; init; } = "LOCATION";

    /// <summary>The backups grouped by gap-free restorable time range, oldest range first, each in etcd revision order.</summary>
    public IEnumerable<IReadOnlyList<BaseBackup>> Spans =>
        from baseBackup in baseBackups
        where baseBackup.End is not null
        group baseBackup by (baseBackup.History, baseBackup.End) into span
        orderby span.Key.End!.Until
        select (IReadOnlyList<BaseBackup>)[.. span.OrderBy(baseBackup => baseBackup.Record.Revision)];

    /// <exception cref="IOException">The destination can't be read.</exception>
    public static async Task<BackupCatalog> ReadAsync(
        BundleStore store,
        IEnumerable<StoredBundle> bundles,
        CancellationToken cancellationToken
    )
    {
        var found = new List<BaseBackup>();
        foreach (var ofOneEtcd in bundles.Where(bundle => bundle.IsVerified).GroupBy(bundle => EtcdLineage.Of(bundle.Record!)))
        {
            var chains = ofOneEtcd.Key is { } history ? await new SegmentStore(store, history).ListAsync(cancellationToken) : new([]);
            found.AddRange(ofOneEtcd.Select(bundle => new BaseBackup(bundle.Record!, chains)));
        }

        return new BackupCatalog(found) { Place = store.Location };
    }

    /// <summary>Adds the segments of those etcd clusters (each restore creates a new one) that have no bundle at the destination.</summary>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task<BackupCatalog> WithFoldersAsync(BundleStore store, Guid cluster, CancellationToken cancellationToken)
    {
        var all = Segments.Where(pair => pair.Key.Cluster == cluster).ToDictionary();
        foreach (var history in (await SegmentStore.HistoriesAsync(store, cluster, cancellationToken)).Except(Segments.Keys))
            all[history] = await new SegmentStore(store, history).ListAsync(cancellationToken);
        return new BackupCatalog(baseBackups, all) { Place = Place };
    }

    /// <summary>Returns the listing without some bundles and segments.</summary>
    /// <param name="isLeftOut">Decides, from a file's path at the destination, whether to leave the file out.</param>
    public BackupCatalog Without(Func<string, bool> isLeftOut)
    {
        var left = Segments.ToDictionary(
            pair => pair.Key,
            pair => new SegmentChains(pair.Value.All.Where(segment => !isLeftOut(pair.Key.PathOf(segment.Name))))
        );
        var kept = baseBackups.Where(baseBackup => !isLeftOut(baseBackup.Record.File));
        return new(
            [.. kept.Select(baseBackup => baseBackup.History is { } history ? new(baseBackup.Record, left[history]) : baseBackup)],
            left
        )
        {
            Place = Place,
        };
    }

    /// <summary>
    /// Returns the bundles of each restorable range that has changes between two points in time, in the order in which to try them.
    /// </summary>
    public IEnumerable<IEnumerable<BaseBackup>> BundlesBetween(PointInTime since, PointInTime until)
    {
        foreach (var span in Spans.Where(span => since.IsReachedBy(span[0].End!)))
        {
            var first = span.LastOrDefault(one => since.Includes(one.Record.Revision + 1, one.Record.VerifiedAt)) ?? span[0];
            if (!until.Includes(first.Record.Revision, first.Record.CreatedAt))
                yield break;

            yield return span.Where(one => one != first).Prepend(first);
        }
    }

    /// <summary>Chooses the newest bundle from which segments lead to a point in time.</summary>
    /// <exception cref="CpctlException">As <see cref="Require"/>.</exception>
    public BaseBackup Choose(PointInTime pointInTime) => Require(Best(pointInTime) ?? throw BeginsLater(pointInTime), pointInTime);

    /// <summary>
    /// Returns the bundle whose segments get closest to a point in time; null if all are later. Of two etcd clusters, the last writer wins.
    /// The epoch (restore counter) can't decide: a restore unable to read the destination may have reused an epoch and its revisions.
    /// </summary>
    public BaseBackup? Best(PointInTime pointInTime)
    {
        var ends = baseBackups
            .GroupBy(baseBackup => baseBackup.Etcd)
            .ToDictionary(some => some.Key, some => EndOf(some.Key), StringComparer.Ordinal);
        return baseBackups
            .Where(baseBackup => baseBackup.IsBefore(pointInTime))
            .OrderByDescending(baseBackup => baseBackup.Reaches(pointInTime))
            .ThenByDescending(baseBackup => ends[baseBackup.Etcd])
            .ThenByDescending(baseBackup => baseBackup.Record.Epoch)
            .ThenByDescending(baseBackup => baseBackup.Reaches(pointInTime) ? 0 : baseBackup.Last)
            .ThenByDescending(baseBackup => baseBackup.Record.Revision)
            .FirstOrDefault();
    }

    /// <summary>Returns the bundle if its segments reach the point in time, and no other etcd cluster's backups reach it too.</summary>
    /// <exception cref="CpctlException">
    /// Exit code 2: nothing is stored for that point in time. Exit code 1: a segment or a bundle is missing. Exit code 3: the point in time
    /// is ambiguous, because the backups of several etcd clusters cover it.
    /// </exception>
    public BaseBackup Require(BaseBackup best, PointInTime pointInTime)
    {
        var (last, until, isLatest) = (best.Last, best.End?.Until ?? best.Record.CreatedAt, pointInTime == PointInTime.Latest);
        if (!best.Reaches(pointInTime) && best.Beyond is { } later)
            throw Short(ExitCode.Failed, pointInTime, $"no segment continues after revision {last}; the next one is {later}", last, until);
        if (!best.Reaches(pointInTime) && !isLatest)
            throw Short(ExitCode.BadInput, pointInTime, "nothing later is stored", last, until);

        var begin = BeginOf(best.Etcd);
        List<BaseBackup> rivals =
        [
            .. from baseBackup in baseBackups
            where baseBackup.Etcd != best.Etcd && baseBackup.IsBefore(pointInTime)
            group baseBackup by baseBackup.Etcd into some
            where isLatest ? EndOf(some.Key) >= begin : some.Any(baseBackup => baseBackup.Reaches(pointInTime))
            select some.MaxBy(baseBackup => (baseBackup.Reaches(pointInTime), baseBackup.Record.Revision)),
        ];
        if (rivals.Count > 0 && !pointInTime.IsOfLastHistory)
            throw Ambiguous(pointInTime, [best, .. rivals]);

        foreach (
            var history in Segments.Keys.Where(history =>
                isLatest && baseBackups.All(baseBackup => baseBackup.Etcd != history.EtcdClusterId)
            )
        )
        {
            if (EndOf(history.EtcdClusterId) is var end && end >= begin)
            {
                var why = $"epoch {history.Epoch} has changes until {Rfc3339.Seconds(end)}, but no bundle that they follow";
                throw Short(ExitCode.Failed, pointInTime, why, last, until);
            }
        }

        return best;
    }

    /// <summary>Returns the time of the oldest backup bundle of the etcd cluster with this id.</summary>
    public DateTimeOffset BeginOf(string etcd) =>
        baseBackups.Where(baseBackup => baseBackup.Etcd == etcd).Min(baseBackup => baseBackup.Record.CreatedAt);

    /// <summary>Returns the time of the newest backup bundle or segment of the etcd cluster with this id.</summary>
    public DateTimeOffset EndOf(string etcd) =>
        Segments
            .Where(pair => pair.Key.EtcdClusterId == etcd)
            .SelectMany(pair => pair.Value.All, (_, segment) => segment.Name.Until)
            .Concat(baseBackups.Where(baseBackup => baseBackup.Etcd == etcd).Select(baseBackup => baseBackup.Record.CreatedAt))
            .DefaultIfEmpty()
            .Max();

    public string NameOf(BaseBackup baseBackup) => $"{Place.TrimEnd('/')}/{baseBackup.Record.File}";

    /// <summary>Builds the error for a requested restore time that is earlier than the oldest backup.</summary>
    public CpctlException BeginsLater(PointInTime pointInTime)
    {
        var first = baseBackups.MinBy(baseBackup => baseBackup.Record.VerifiedAt)!.Record;
        return new CpctlException(
            ExitCode.BadInput,
            $"{pointInTime} can't be reached",
            $"the backups begin later, with revision {first.Revision} at {Rfc3339.Milliseconds(first.VerifiedAt)}",
            "Choose a later moment. `cpctl backup list LOCATION` shows the spans that can be restored."
        );
    }

    /// <summary>Builds the error for a requested restore time beyond the stored segments. It names the last restorable time.</summary>
    public static CpctlException Short(
        ExitCode code,
        PointInTime pointInTime,
        string why,
        long last,
        DateTimeOffset until,
        Exception? cause = null
    ) =>
        new(
            code,
            $"{pointInTime} can't be reached",
            why,
            $"The last moment before that is {Rfc3339.Milliseconds(until)}: use --at {last}. "
                + "`cpctl backup list LOCATION` shows the spans that can be restored.",
            cause
        );

    private CpctlException Ambiguous(PointInTime pointInTime, IReadOnlyList<BaseBackup> candidates)
    {
        var spans = candidates.Select(one =>
            $"{one.Label} was written from {Rfc3339.Seconds(BeginOf(one.Etcd))} to {Rfc3339.Seconds(EndOf(one.Etcd))}"
        );
        return new CpctlException(
            ExitCode.Refused,
            $"{pointInTime} is ambiguous",
            $"{(pointInTime.Revision is null ? "the histories overlap in time" : "several histories have it")}: {string.Join("; ", spans)}",
            "Keep --at, and specify a bundle of the history that you mean in place of the location: "
                + $"{string.Join("; ", candidates.Select(one => $"{NameOf(one)} for {one.Label}"))}."
        );
    }
}

/// <summary>A verified full backup (bundle), and the incremental backup files (segments) of the same etcd cluster.</summary>
internal sealed record BaseBackup(BundleMetadata Record, SegmentChains Chains)
{
    public EtcdLineage? History => EtcdLineage.Of(Record);

    /// <summary>The id of the etcd cluster that the bundle was taken from. Empty for a bundle of an earlier cpctl release.</summary>
    public string Etcd => Record.EtcdClusterId ?? "";

    /// <summary>Names the bundle's etcd cluster for the user, by epoch and cluster id.</summary>
    public string Label => History is { } history ? $"epoch {history.Epoch} (etcd {Etcd})" : "an earlier release's history";

    /// <summary>The last of the consecutive segments that continue this full backup; null if there are none.</summary>
    public SegmentName? End { get; init; } = Chains.EndAfter(Record.Revision);

    /// <summary>The last etcd revision that can be restored from the bundle and its segments.</summary>
    public long Last => End?.Last ?? Record.Revision;

    /// <summary>The first stored segment that a gap makes unreachable from this backup; null if nothing later is stored.</summary>
    public SegmentName? Beyond => Chains.All.Select(segment => segment.Name).Where(name => name.Last > Last).MinBy(name => name.After);

    /// <summary>
    /// Whether the bundle is older than a point in time. The snapshot's exact time is unknown: it lies between the backup's start and its
    /// verification. So this compares the time of the verification, the later of the two.
    /// </summary>
    public bool IsBefore(PointInTime pointInTime) => pointInTime.Includes(Record.Revision, Record.VerifiedAt);

    public bool Reaches(PointInTime pointInTime) =>
        pointInTime.Revision == Record.Revision || (End is { } end && (pointInTime.IsReachedBy(end) || pointInTime.Time == end.Until));

    /// <summary>Where a newest-first search stops reading this bundle's segments: at a newer bundle of the same etcd cluster.</summary>
    public PointInTime Until(BaseBackup? newer) => newer?.Etcd == Etcd ? new(null, newer.Record.Revision) : PointInTime.Latest;

    /// <summary>The segments that lead from the bundle to a point in time, or as far towards it as they go.</summary>
    public IEnumerable<StoredSegment> SegmentsTo(PointInTime pointInTime)
    {
        foreach (var segment in pointInTime.Revision == Record.Revision ? [] : Chains.After(Record.Revision))
        {
            yield return segment;
            if (pointInTime.IsReachedBy(segment.Name))
                yield break;
        }
    }

    /// <summary>Returns <see cref="SegmentsTo"/> plus the overlapping segments that a reader falls back to if one is forged.</summary>
    public IEnumerable<StoredSegment> AllBranchesTo(PointInTime pointInTime)
    {
        var later = Chains.All.Where(segment => segment.Name.Last > Record.Revision && pointInTime.Revision != Record.Revision).ToList();
        var ends = later
            .Select(segment => segment.Name)
            .Where(name => !pointInTime.IsReachedBy(name))
            .Select(name => name.Last)
            .ToHashSet();
        return later.Where(one => !pointInTime.IsReachedBy(one.Name) || one.Name.After <= Record.Revision || ends.Contains(one.Name.After));
    }
}
