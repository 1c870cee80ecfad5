using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Kinds;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Deletions;

/// <summary>
/// <c>cpctl backup log</c>: lists which object was created, changed or deleted when. It needs no cluster.
/// </summary>
/// <param name="note">Receives remarks for the user, such as that no segments cover some period.</param>
public sealed class BackupChangeLog(BackupOpenDependencies access, Action<string> note)
{
    /// <param name="source">The backup; the list ends at its point in time.</param>
    /// <param name="since">A time or a revision; null for the oldest change that is stored.</param>
    /// <param name="show">Receives each change that the filter selects, oldest first.</param>
    /// <exception cref="CpctlException">Exit code 2: there are no segments, or a kind is unknown. 1: a file is damaged.</exception>
    public async Task ListAsync(
        BackupSource source,
        string? since,
        ChangeFilter filter,
        Action<ObjectChange> show,
        CancellationToken cancellationToken
    )
    {
        var (time, read) = (access.Services.Time, (SegmentName?)null);
        var (from, until) = (
            since is null ? PointInTime.Oldest : source.PointInTimeOf(since, time),
            source.At is null ? PointInTime.Latest : source.PointInTimeOf(source.At, time)
        );
        using var location = await BackupRepository.OpenAsync(access, source, cancellationToken);
        if (!location.Past.Spans.Any())
            throw NoChanges(source.Location);

        var kinds = new List<KindNames>();
        foreach (var candidates in location.Past.BundlesBetween(from, until))
        {
            var (baseBackup, bundle, chain) = await OpenAnyAsync(location, candidates, cancellationToken);
            var history = new ObjectHistory(chain.Signers);
            using (bundle)
            {
                if (read is not null)
                    note($"no changes are stored between {Rfc3339.Seconds(read.Until)} and {Rfc3339.Seconds(baseBackup.Record.CreatedAt)}");

                await BackupErrorTranslator.ExplainAsync(location.NameOf(baseBackup), async () =>
                {
                    history.Load(bundle, cancellationToken);
                    await chain.ReadAsync(until, change => Visit(history, history.Add(change)), cancellationToken);
                    return true;
                });
            }

            read = chain.End ?? read;
            kinds.AddRange(history.Kinds.Values);
        }

        foreach (var type in filter.Types.Where(_ => kinds.Count > 0))
            ObjectHistory.RequireKnown(type, kinds);

        if (location.Skipped.Text is { } skipped)
            note(skipped);

        // Report each gap in the segments that no later bundle covers.
        foreach (
            var end in location.Past.BaseBackups.GroupBy(
                baseBackup => baseBackup.History,
                (_, some) => some.MaxBy(baseBackup => baseBackup.Last)!
            )
        )
        {
            if (end.Beyond is { } next && !end.Reaches(until))
                note($"the changes after revision {end.Last} are not listed: no segment continues there, and the next one is {next}");
        }

        void Visit(ObjectHistory history, ObjectChange change)
        {
            if (!(change.Revision < from.Revision || change.Time < from.Time) && filter.Selects(change, history))
                show(change);
        }
    }

    /// <exception cref="CpctlException">None of the bundles can be opened.</exception>
    private static async Task<(BaseBackup BaseBackup, OpenedBundle Bundle, SegmentChainReader Chain)> OpenAnyAsync(
        BackupRepository location,
        IEnumerable<BaseBackup> baseBackups,
        CancellationToken cancellationToken
    )
    {
        foreach (var baseBackup in baseBackups)
        {
            if (await location.TryOpenAsync(baseBackup, cancellationToken) is var (bundle, chain))
                return (baseBackup, bundle, chain);
        }

        throw location.Failures[^1].Error;
    }

    private static CpctlException NoChanges(string location) =>
        new(
            ExitCode.BadInput,
            $"{location} has no changes",
            "no segment follows a bundle there",
            "Set spec.backup.continuous to store changes from now on. `cpctl backup diff` compares two bundles."
        );
}

/// <param name="Type">The resource, such as "deployments" or "widgets.example.com".</param>
/// <param name="Namespace">Null for a cluster-scoped object.</param>
/// <param name="BeginsDeletion">Whether this write set the object's deletionTimestamp.</param>
public sealed record ObjectChange(
    DateTimeOffset Time,
    long Revision,
    string Change,
    string Type,
    string? Namespace,
    string Name,
    bool BeginsDeletion
)
{
    public const string Created = "created";
    public const string Changed = "changed";
    public const string Deleted = "deleted";
}

/// <summary>Selects changes. An empty list selects everything.</summary>
/// <param name="Types">Resources, with or without their group.</param>
public sealed record ChangeFilter(IReadOnlyList<string> Namespaces, IReadOnlyList<string> Types, IReadOnlyList<string> Names)
{
    /// <summary>
    /// Whether the filter selects a change. A namespace also selects its Namespace object. Status heartbeats, which are most changes, are
    /// selected only if their type is named.
    /// </summary>
    internal bool Selects(ObjectChange change, ObjectHistory history) =>
        (Namespaces.Count == 0 || Namespaces.Contains(change.Type == "namespaces" ? change.Name : change.Namespace, StringComparer.Ordinal))
        && (Names.Count == 0 || Names.Contains(change.Name, StringComparer.Ordinal))
        && (Types.Count == 0 ? !IsHeartbeat(change) : Types.Any(text => history.IsCalled(change.Type, text)));

    private static bool IsHeartbeat(ObjectChange change) =>
        change.Type == ResourceKey.Other
        || change is { Change: ObjectChange.Changed, Type: "leases" or "controlplanes.cpctl.dev" or "controlplanenodes.cpctl.dev" };
}
