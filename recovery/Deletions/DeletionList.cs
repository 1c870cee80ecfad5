using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Deletions;

/// <summary>Groups deletions by cause for the list of <c>cpctl undelete</c>. Pure.</summary>
internal static class DeletionList
{
    /// <summary>The kinds that Kubernetes and cpctl delete all the time.</summary>
    private static readonly string[] Routine =
    [
        .. "events leases endpoints endpointslices ipaddresses masterleases certificatesigningrequests volumeattachments".Split(' '),
        ResourceKey.Other,
    ];

    /// <summary>The kinds whose objects their owners replace all the time.</summary>
    private static readonly string[] Replaced = ["pods", "replicasets", "jobs", "controllerrevisions"];

    /// <summary>Lists, oldest first, the deletions that the filter selects and that no other selected one has caused.</summary>
    /// <param name="histories">Newest first.</param>
    /// <param name="kind">Null for all kinds.</param>
    public static List<DeletionSummary> Of(IReadOnlyList<ObjectHistory> histories, PointInTime since, string? kind, string? ns)
    {
        // An object whose uid still exists was brought back by a restore of the cluster.
        var alive = histories[0].Alive.ToDictionary(one => one.Name, one => one.Metadata.Uid);
        var all = histories
            .Reverse()
            .SelectMany(history => history.Deletions)
            .Where(one => one.Start == DeletionStart.Seen && !(one.Time < since.Time || one.Before + 1 < since.Revision))
            .Where(one => one.Target.Metadata.Uid.Length == 0 || alive.GetValueOrDefault(one.Name) != one.Target.Metadata.Uid)
            .Where(one => kind is not null || !Routine.Contains(one.Name.Kind, StringComparer.Ordinal))
            .ToList();

        // Match causes by uid, because a deletion that outlasts a bundle is recorded again in the next history.
        var effects = all.SelectMany(one => one.Chain.Skip(1), (one, cause) => (one.Name.Kind, Cause: cause.Target.Metadata.Uid))
            .ToLookup(pair => pair.Cause, pair => pair.Kind, StringComparer.Ordinal);

        // A cause that began before the period is listed too, so that its effects are grouped under it.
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

        bool Selects(Deletion one) =>
            (ns is null || ns == (one.Name.Kind == ObjectKind.Namespaces ? one.Name.Name : one.Name.Namespace))
            && (kind is null ? !IsRoutine(one, histories) : histories.Any(history => history.IsCalled(one.Name.Kind, kind)));
    }

    private static bool IsRoutine(Deletion one, IReadOnlyList<ObjectHistory> histories) =>
        one.Name.Namespace == WellKnownNames.SystemNamespace
        || (one.Name is { Kind: "pods", Namespace: "kube-system" } && one.Name.Name.StartsWith("cpctl-run-", StringComparison.Ordinal))
        // Kubernetes keeps an APIService, named VERSION.GROUP, for as long as a definition has that group and version.
        || (
            one.Name.Kind.Split('.')[0] == "apiservices"
            && histories.SelectMany(history => history.Kinds.Keys).Any(type => type.Split('.', 2)[^1] == one.Name.Name.Split('.', 2)[^1])
        )
        || one.Name.Kind.EndsWith(".cpctl.dev", StringComparison.Ordinal)
        || (one.Target.Metadata.Owners.Count > 0 && Replaced.Contains(one.Name.Kind, StringComparer.Ordinal));
}
