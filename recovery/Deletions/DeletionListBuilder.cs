using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Deletions;

/// <summary>Groups deletions by cause for the list of <c>cpctl undelete</c>. Pure.</summary>
internal static class DeletionListBuilder
{
    /// <summary>The kinds that Kubernetes and cpctl delete all the time.</summary>
    private static readonly string[] Routine =
    [
        .. "events leases endpoints endpointslices ipaddresses masterleases certificatesigningrequests volumeattachments".Split(' '),
        ResourceKey.Other,
    ];

    /// <summary>The kinds whose objects their owners replace all the time.</summary>
    private static readonly string[] Replaced = ["pods", "replicasets", "jobs", "controllerrevisions"];

    /// <summary>Lists the deletions that the filter selects, oldest first, except those caused by another selected deletion.</summary>
    /// <param name="histories">The object history of each bundle, newest first.</param>
    /// <param name="kind">Null for all kinds.</param>
    public static List<DeletionSummary> Of(IReadOnlyList<ObjectHistory> histories, PointInTime since, string? kind, string? ns)
    {
        // Skip deleted objects that exist again with the same uid: a restore of the whole cluster has brought them back.
        var alive = histories[0].Alive.ToDictionary(one => one.Name, one => one.Metadata.Uid);
        var all = histories
            .Reverse()
            .SelectMany(history => history.Deletions)
            .Where(one => one.Start == DeletionStart.Seen && !(one.Time < since.Time || one.Before + 1 < since.Revision))
            .Where(one => one.Target.Metadata.Uid.Length == 0 || alive.GetValueOrDefault(one.Name) != one.Target.Metadata.Uid)
            .Where(one => kind is not null || !Routine.Contains(one.Name.Kind, StringComparer.Ordinal))
            .ToList();

        // Match causes by uid, because a deletion that is still in progress at the next bundle appears in that bundle's history too.
        var effects = all.SelectMany(one => one.Chain.Skip(1), (one, cause) => (one.Name.Kind, Cause: cause.Target.Metadata.Uid))
            .ToLookup(pair => pair.Cause, pair => pair.Kind, StringComparer.Ordinal);

        // Also list a cause that began before the requested period, so that the deletions it caused are grouped under it.
        var earlier = all.SelectMany(one => one.Chain.Skip(1))
            .ExceptBy(all.Select(one => one.Target.Metadata.Uid), one => one.Target.Metadata.Uid, StringComparer.Ordinal)
            .Select(one => one.Start == DeletionStart.Earlier ? one with { Time = one.Target.Metadata.DeletedAt ?? one.Time } : one);
        var selected = earlier.OrderBy(one => one.Time).Concat(all).Where(Selects).ToList();
        var uids = selected.Select(one => one.Target.Metadata.Uid).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from one in selected
            where !one.Chain.Skip(1).Any(cause => uids.Contains(cause.Target.Metadata.Uid))
            select new DeletionSummary(
                one.Name,
                one.Time,
                one.Cause?.Chain.Last().Name,
                [.. effects[one.Target.Metadata.Uid].CountBy(type => type, StringComparer.Ordinal).OrderByDescending(count => count.Value)],
                alive.ContainsKey(one.Name),
                one.Command
            ),
        ];

        bool Selects(ObjectDeletion one) =>
            (ns is null || ns == (one.Name.Kind == ObjectKind.Namespaces ? one.Name.Name : one.Name.Namespace))
            && (kind is null ? !IsRoutine(one, histories) : histories.Any(history => history.IsCalled(one.Name.Kind, kind)));
    }

    private static bool IsRoutine(ObjectDeletion one, IReadOnlyList<ObjectHistory> histories) =>
        one.Name.Namespace == WellKnownNames.SystemNamespace
        || (one.Name is { Kind: "pods", Namespace: "kube-system" } && one.Name.Name.StartsWith("cpctl-run-", StringComparison.Ordinal))
        // Ignore a CRD's APIService (VERSION.GROUP), which Kubernetes deletes by itself when no CRD has that group and version.
        || (
            one.Name.Kind.Split('.')[0] == "apiservices"
            && histories.SelectMany(history => history.Kinds.Keys).Any(type => type.Split('.', 2)[^1] == one.Name.Name.Split('.', 2)[^1])
        )
        || one.Name.Kind.EndsWith(".cpctl.dev", StringComparison.Ordinal)
        || (one.Target.Metadata.Owners.Count > 0 && Replaced.Contains(one.Name.Kind, StringComparer.Ordinal));
}
