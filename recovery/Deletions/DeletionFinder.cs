using System.Globalization;
using System.Runtime.CompilerServices;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.Deletions;

/// <summary>Searches a backup for deletions, for <c>cpctl undelete</c>. It reads the newest bundle and its segments first.</summary>
/// <param name="since">How far back to search; null to search the whole backup.</param>
/// <param name="note">Receives progress and remarks for the user.</param>
public sealed class DeletionFinder(BackupOpenDependencies access, BackupSource source, string? since, Action<string> note)
{
    private readonly PointInTime _since = since is null ? PointInTime.Oldest : source.PointInTimeOf(since, access.Services.Time);
    private bool _lacksKeys;

    /// <param name="kind">Null for all kinds.</param>
    /// <exception cref="CpctlException">Exit code 2: the backup has no segments, or the kind is unknown.</exception>
    public async Task<IReadOnlyList<DeletionSummary>> ListAsync(string? kind, string? ns, CancellationToken cancellationToken)
    {
        var parts = await ReadAsync(cancellationToken).ToListAsync(cancellationToken);
        if (parts.TrueForAll(part => part.Revision == part.First))
        {
            const string remedy = "Name the object, as in `cpctl undelete namespace shop`, or compare with `cpctl backup diff`.";
            throw new CpctlException(ExitCode.BadInput, "deletions can't be listed", "the backup has only bundles", remedy);
        }

        if (await ContinuousBackupCatchUpWaiter.WhyStaleAsync(access, source.Location, cancellationToken) is { } stale)
            note($"deletions after {Rfc3339.Seconds(parts[0].Time)} are not listed. {stale}");
        List<ObjectHistory> histories = [.. parts.Select(part => part.History)];
        if (kind is not null)
            ObjectHistory.RequireKnown(kind, histories.SelectMany(history => history.Kinds.Values));
        return DeletionListBuilder.Of(histories, _since, kind, ns);
    }

    /// <summary>Finds the point in time before an object's newest deletion, and waits until the cluster finishes that deletion.</summary>
    /// <returns>Null if the search needs older backup files, whose decryption keys the user's workstation has not sent.</returns>
    /// <exception cref="CpctlException">Exit code 2: no deleted object matches, or several do. 3: the deletion does not end.</exception>
    public async Task<FoundDeletion?> FindAsync(string kind, string name, string? ns, CancellationToken cancellationToken)
    {
        using var client = access.Connect();
        var reader = await ApiErrorTranslator.ExplainAsync(() => ObjectReader.OpenAsync(client, null, cancellationToken));
        var (cluster, now) = (new LiveObjectLookup(reader, access.Services.Time), access.Services.Time.GetUtcNow());
        var (live, names, end) = (new Dictionary<ObjectName, string?>(), new List<string>(), (DateTimeOffset?)null);
        var kinds = reader.Kinds.Select(one => one.Names).ToList();
        (ObjectDeletion Deletion, ScannedBundleHistory Part)? best = null;
        await foreach (var part in ReadAsync(cancellationToken))
        {
            end ??= part.Time;
            var history = part.History;
            var types = history.Kinds.Keys.Where(type => history.IsCalled(type, kind)).ToHashSet(StringComparer.Ordinal);
            foreach (var one in history.Deletions.Select(one => one.Target).Concat(history.Alive).Select(one => one.Name))
            {
                if (one.Name != name && types.Contains(one.Kind))
                    names.Add(one.Name);
                if (one.Name == name && types.Contains(one.Kind) && (ns is null || (one.Namespace ?? ns) == ns) && !live.ContainsKey(one))
                    live[one] = await cluster.UidAsync(one, cancellationToken);
            }

            kinds.AddRange(history.Kinds.Values);
            var found = history.Newest(live, part.Revision, part.Time);
            found.RemoveAll(one => best is { Deletion.Target: var begun } && begun.Metadata.Uid != one.Target.Metadata.Uid);
            if (found.Count > 1)
                throw Ambiguous(kind, name, found);
            if (found.Count == 1)
                best = (found[0], part);

            // Stop at the first match, unless the deletion began before this bundle: its start must then be found in an older bundle.
            if (best is not null && found is not [{ Origin.Start: DeletionStart.Earlier }])
                break;
        }

        if (_lacksKeys)
            return null;
        if (best is not var (deletion, holder))
        {
            ObjectHistory.RequireKnown(kind, kinds);
            var hint = SpellingSuggestion.Closest(name, names) is { } similar ? $"Did you mean {similar}?" : null;
            throw NotDeleted(
                $"{kind} {name}{(ns is null ? "" : $" in {ns}")}",
                live.Count > 0,
                end ?? now,
                $"{hint} {await ContinuousBackupCatchUpWaiter.WhyStaleAsync(access, source.Location, cancellationToken)}".Trim()
            );
        }

        await cluster.WaitUntilDeletedAsync(deletion.Name, note, cancellationToken);
        var (revision, target) = (deletion.Origin.Before, deletion.Name);
        return new(
            source with
            {
                Location = holder.Bundle,
                At = revision == holder.First ? null : revision.ToString(CultureInfo.InvariantCulture),
            },
            new(target.Namespace is null ? [] : [target.Namespace], [cluster.IdOf(target.Kind)], [name], null),
            deletion.Describe(now) + (live[target] is null ? "" : " It was created again since: only --overwrite replaces it.")
        );
    }

    private static CpctlException Ambiguous(string kind, string name, List<ObjectDeletion> found) =>
        new(
            ExitCode.BadInput,
            $"{kind} {name} is ambiguous",
            $"{found.Count} deleted objects have that name",
            $"Run one of: {NameList.Of(found.Select(one => $"`{one.Command}`"))}."
        );

    private CpctlException NotDeleted(string what, bool exists, DateTimeOffset end, string hint) =>
        new(
            ExitCode.BadInput,
            $"no deletion of {what} was found{(since is null ? "" : $" since {_since}")}",
            (exists ? "the object exists, and the backup has no earlier one of that name" : "the backup has no such object")
                + $"; it reaches until {Rfc3339.Seconds(end)}",
            exists
                ? "To undo a change, find it with `cpctl backup log`, and use `cpctl restore objects --at MOMENT --overwrite`."
                : $"{(hint.Length == 0 ? "Check the name." : hint)} `cpctl undelete` lists recent deletions; --from reads another backup."
        );

    /// <summary>Reads the bundles, newest first, each with the segments (files of etcd changes) between it and the next bundle.</summary>
    private async IAsyncEnumerable<ScannedBundleHistory> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (BackupRepository.IsBundle(source.Location))
        {
            using var only = await BackupFileOpener.OpenAsync(access, source.Location, source.Identities, cancellationToken);
            yield return await FollowAsync(source.Location, only, null, PointInTime.Latest, cancellationToken);
            yield break;
        }

        // Wait for the continuous backup to catch up, unless a workstation sent the file keys: it waited before choosing the files.
        if (AgeKeyReader.ReadAny(source.Identities) is not [FileKeyIdentity])
        {
            note(ContinuousBackupCatchUpWaiter.Progress);
            await ContinuousBackupCatchUpWaiter.RunAsync(access, source.Location, cancellationToken);
        }

        using var location = await BackupRepository.OpenAsync(access, source, cancellationToken);
        BaseBackup? newer = null;
        foreach (var one in location.Past.NewestFirst)
        {
            _lacksKeys = location.LacksKeyOf(one);
            if (_lacksKeys)
                yield break;
            if (await location.TryOpenAsync(one, cancellationToken) is not var (bundle, chain))
            {
                note(location.Skipped.Text!);
                continue;
            }

            var end = one.SegmentsTo(one.Until(newer)).LastOrDefault()?.Name.Until ?? bundle.Time;
            note($"searching the backup from {Rfc3339.Seconds(bundle.Time)} to {Rfc3339.Seconds(end)}");
            using (bundle)
                yield return await FollowAsync(location.NameOf(one), bundle, chain, one.Until(newer), cancellationToken);
            if (one.Beyond is not null && !one.Reaches(one.Until(newer)))
                note($"changes after {Rfc3339.Seconds(chain.Time)} are missing: no segment continues after revision {one.Last}");
            if (one.IsBefore(_since))
                yield break;
            newer = one;
        }

        if (newer is null)
            throw location.Failures[^1].Error;
    }

    private Task<ScannedBundleHistory> FollowAsync(
        string name,
        OpenedBundle bundle,
        SegmentChainReader? chain,
        PointInTime until,
        CancellationToken cancellationToken
    ) => BackupErrorTranslator.ExplainAsync(name, async () =>
        {
            var history = new ObjectHistory(chain?.Signers ?? [bundle.Signers]);
            history.Load(bundle, cancellationToken);
            try
            {
                await (chain?.ReadAsync(until, change => history.Add(change), cancellationToken) ?? Task.CompletedTask);
            }
            catch (CpctlException e) when (e.Code == ExitCode.Failed)
            {
                note($"changes after {Rfc3339.Seconds(chain!.Time)} are missing: {e.Why}");
            }

            return new ScannedBundleHistory(name, history, bundle.Revision, chain?.Revision ?? bundle.Revision, chain?.Time ?? bundle.Time);
        });

    /// <param name="First">The bundle's etcd revision.</param>
    /// <param name="Revision">The last revision that was read, which was written at <paramref name="Time"/>.</param>
    private sealed record ScannedBundleHistory(string Bundle, ObjectHistory History, long First, long Revision, DateTimeOffset Time);
}

/// <param name="Source">The backup at the moment before the deletion began.</param>
/// <param name="Text">Tells the user which deletion was found.</param>
public sealed record FoundDeletion(BackupSource Source, ObjectSelection Selection, string Text);
