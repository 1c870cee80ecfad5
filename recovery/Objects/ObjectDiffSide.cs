using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.KubeClient;

namespace Cpctl.Recovery.Objects;

/// <summary>The objects of one of the two states that a diff compares, kept as UTF-8, which is far smaller than JSON nodes.</summary>
internal sealed class ObjectDiffSide(ObjectReader reader)
{
    private readonly Dictionary<ObjectName, byte[]> _contents = [];
    private readonly HashSet<ObjectName> _selected = [];

    public ObjectReader Reader => reader;

    public IReadOnlySet<ObjectName> Selected => _selected;

    /// <summary>
    /// Reads the objects, including those that the label selector excludes: an object that lost its label is changed, not deleted.
    /// </summary>
    /// <param name="snapshot">As for <see cref="ObjectReader.OpenAsync"/>.</param>
    public static async Task<ObjectDiffSide> ReadAsync(
        IKubernetesClient client,
        IByteSource? snapshot,
        ObjectSelection selection,
        CancellationToken cancellationToken
    )
    {
        var inventory = new ObjectDiffSide(await ObjectReader.OpenAsync(client, snapshot, cancellationToken));
        if (selection.Selector is not null)
            await inventory.Reader.VisitAsync(selection, obj => inventory._selected.Add(obj.Name), cancellationToken);
        await inventory.Reader.VisitAsync(
            selection with
            {
                Selector = null,
            },
            obj => inventory._contents[obj.Name] = StrictJson.ToUtf8(ObjectDiff.Content(obj)),
            cancellationToken
        );
        if (selection.Selector is null)
            inventory._selected.UnionWith(inventory._contents.Keys);
        return inventory;
    }

    /// <summary>The objects that differ between this state and a later one, by name. Skips what one side can't read.</summary>
    public IEnumerable<ObjectDifference> ChangesTo(ObjectDiffSide later, bool showsSecrets, bool hidesExplained = false) =>
        from name in _selected.Union(later._selected).OrderBy(name => name.ToString(), StringComparer.Ordinal)
        where !reader.IsUnreadable(name) && !later.Reader.IsUnreadable(name)
        let before = Find(name)
        let after = later.Find(name)
        let kind = hidesExplained ? reader.Kinds.FirstOrDefault(one => one.Id == name.Kind) : null
        where kind is null || (before is not null && after is not null) || !ObjectComparison.IsRemade(new(kind, (before ?? after)!))
        let shown = kind is null || before is null || after is null
            ? before
            : ObjectComparison.HideExplained(new(kind, before), new(kind, after))
        let diff = ObjectDiff.Between(name, shown, after, showsSecrets)
        where diff.Length > 0
        select new ObjectDifference(
            name,
            before is null ? "created"
                : after is null ? "deleted"
                : "changed",
            diff
        );

    private JsonObject? Find(ObjectName name) => _contents.TryGetValue(name, out var json) ? StrictJson.ParseObject(json) : null;
}

/// <param name="Change">"created", "changed" or "deleted".</param>
/// <param name="Diff">In the unified format.</param>
public sealed record ObjectDifference(ObjectName Name, string Change, string Diff);
