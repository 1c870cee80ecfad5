using Cpctl.Api.Contract;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>
/// The objects that a restore may take from a backup. <see cref="RestoreChoice"/> decides which of them it takes.
/// </summary>
/// <param name="Unreadable">The selected kinds and objects that the backup's API server can't read, each with the reason.</param>
internal sealed record SelectedBackupObjects(
    IReadOnlyList<RestoreCandidate> Candidates,
    IReadOnlyList<ObjectKind> Kinds,
    IReadOnlyList<string> Unreadable
)
{
    /// <summary>Names the selected namespaces and objects that the backup lacks (<see cref="ObjectSelection.Unmatched"/>).</summary>
    public string? Unmatched { get; private init; }

    /// <summary>As <see cref="Unreadable"/>, for what the selected objects contain, own or need.</summary>
    public IReadOnlyList<string> UnreadableRelated { get; private init; } = [];

    /// <summary>Reads the selected objects, the objects that their deletion would cascade to, and the dependencies of both.</summary>
    /// <param name="into">The namespace to restore into; null for each object's own.</param>
    /// <exception cref="CpctlException">Exit code 2: the selection is invalid or matches nothing.</exception>
    public static async Task<SelectedBackupObjects> ReadAsync(
        BackupApiConnection pointInTime,
        ObjectSelection selection,
        string? into,
        CancellationToken cancellationToken
    )
    {
        var reader = await ObjectReader.OpenAsync(pointInTime.Client, pointInTime.Snapshot, cancellationToken);
        selection.RequireKnown(reader.Kinds);
        var (objects, all) = (new List<ApiObject>(), new List<ApiObject>());
        await reader.VisitAsync(selection, objects.Add, cancellationToken);
        var unreadable = Unread();
        await reader.VisitMetadataAsync(new ObjectSelection([], [], [], null), all.Add, cancellationToken);
        var graph = new ObjectGraph(reader.Kinds, all);
        if (selection is { Namespaces.Count: > 0, Kinds.Count: > 0, Names.Count: 0 })
            await RemoveForeignAsync(objects, reader, graph, selection.Namespaces, cancellationToken);
        if (objects.Count + unreadable.Count == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "nothing to restore",
                $"no object matches the selection in {pointInTime.Display}",
                "Choose a moment before the deletion with --at. `cpctl backup log` shows when objects were deleted."
            );
        }

        // Both loops append to the list as they iterate: the first adds the selected objects' dependents, the second all dependencies.
        reader.Unreadable.Clear();
        var seen = objects.Select(obj => obj.Name).ToHashSet();
        var (selected, unmatched) = (objects.Count, selection.Unmatched(seen));
        var hasContents = selection is { Kinds.Count: 0, Names.Count: 0, Selector: null };
        for (var index = 0; index < objects.Count; index++)
        {
            if (!(hasContents && index < selected) && ObjectGraph.Contents(objects[index]) is { } contents)
                await reader.VisitAsync(contents, Add, cancellationToken);
            await FetchAsync(graph.Owned(objects[index]));
        }

        var (dependents, candidates) = (objects.Count, new List<RestoreCandidate>());
        for (var index = 0; index < objects.Count; index++)
        {
            var (obj, isNamed) = (objects[index], index < selected && selection.Names.Count > 0);
            var isCopied = into is not null && Target(obj.Name) != obj.Name;
            var target = isCopied ? RestoreRequestBody.Into(obj, into!, reader.Kinds) : obj;
            var why =
                into is not null && !isCopied && index < dependents
                    ? RestoreExclusions.OutsideTheCopy
                    : RestoreExclusions.Why(obj, isCopied, isNamed) ?? RestoreExclusions.Why(target, isCopied, isNamed);
            var owned = index < dependents || ObjectGraph.IsFoundation(obj) ? [] : graph.Owned(obj);
            List<ObjectName> needs = why is null ? [.. graph.Needs(obj), .. owned] : [];
            if (why is null)
                await FetchAsync(needs.Concat(ObjectGraph.Foundations(obj).Where(name => !isCopied || name.Kind != ObjectKind.Volumes)));
            candidates.Add(
                new(target, index < selected, why)
                {
                    IsNamed = isNamed,
                    IsDependent = index >= selected && index < dependents,
                    Needs = [.. needs.Select(Target)],
                }
            );
        }

        // A copy takes the place of an object that the backup has under the same name in the target namespace.
        return new([.. candidates.DistinctBy(one => one.Past.Name)], reader.Kinds, unreadable)
        {
            Unmatched = unmatched,
            UnreadableRelated = Unread(),
        };

        List<string> Unread() => [.. reader.Unreadable.Select(kind => $"{kind.Key}: {kind.Value}")];

        void Add(ApiObject found)
        {
            if (seen.Add(found.Name))
                objects.Add(found);
        }

        async Task FetchAsync(IEnumerable<ObjectName> names)
        {
            foreach (var name in names.Where(seen.Add))
            {
                if (await reader.TryGetAsync(name, cancellationToken) is { } found)
                    objects.Add(found);
            }
        }

        ObjectName Target(ObjectName name) =>
            into is null ? name
            : name.Namespace == selection.Namespaces[0] ? name with { Namespace = into }
            : name.Kind == ObjectKind.Namespaces && name.Name == selection.Namespaces[0] ? name with { Name = into }
            : name;
    }

    /// <summary>Removes the cluster-scoped objects that nothing in the namespaces needs or owns, and that refer to nothing there.</summary>
    private static async Task RemoveForeignAsync(
        List<ApiObject> objects,
        ObjectReader reader,
        ObjectGraph graph,
        IReadOnlyList<string> namespaces,
        CancellationToken cancellationToken
    )
    {
        if (objects.TrueForAll(obj => obj.Kind.IsNamespaced))
            return;
        var theirs = new HashSet<ObjectName>();
        await reader.VisitAsync(new ObjectSelection(namespaces, [], [], null), Keep, cancellationToken);
        foreach (var obj in objects)
        {
            // A PersistentVolume belongs to the namespace of its PVC, not to the namespace of its driver's Secret.
            var referred =
                obj.Kind.Id == ObjectKind.Volumes
                    ? [obj.Text("spec", "claimRef", "namespace")]
                    : graph.Needs(obj).Select(name => name.Namespace);
            if (referred.Intersect(namespaces, StringComparer.Ordinal).Any())
                Keep(obj);
        }

        objects.RemoveAll(obj => !obj.Kind.IsNamespaced && !theirs.Contains(obj.Name));

        void Keep(ApiObject one) => theirs.UnionWith([one.Name, .. ObjectGraph.Foundations(one), .. graph.Needs(one), .. graph.Owned(one)]);
    }
}
