using System.Text.Json.Nodes;

namespace Cpctl.Cluster.Manifests;

/// <summary>The objects to apply and to prune so that the cluster matches the manifest sets.</summary>
/// <param name="ToApply">The objects in the order in which they are applied.</param>
/// <param name="Leaving">
/// Previously applied objects that are no longer in any set, in reverse order. Empty while any set is unreadable, because that set may
/// still contain them.
/// </param>
/// <param name="Inventory">The inventory to write before anything is applied.</param>
/// <param name="Problems">What is wrong with the sets themselves.</param>
internal sealed record ManifestPlan(
    IReadOnlyList<(string Set, JsonObject Object)> ToApply,
    IReadOnlyList<(string Set, ManifestObjectReference Object)> Leaving,
    ManifestInventory Inventory,
    IReadOnlyList<string> Problems
)
{
    /// <param name="sets">The sets, in the order in which they are applied.</param>
    /// <param name="inventory">The stored inventory.</param>
    public static ManifestPlan Of(IReadOnlyList<LoadedManifestSet> sets, ManifestInventory inventory)
    {
        var problems = sets.Select(set => set.Problem).OfType<string>().ToList();
        var isComplete = problems.Count == 0;
        var setOf = new Dictionary<(string, string, string, string), string>();
        var wanted = new List<(string Set, JsonObject Object)>();
        foreach (
            var (set, obj) in sets.Select(reading => reading.Set)
                .OfType<ManifestSet>()
                .SelectMany(one => one.Objects.Select(manifest => (one.Name, manifest)))
        )
        {
            var reference = ManifestObjectReference.Of(obj);
            if (setOf.TryAdd(reference.Identity, set))
            {
                wanted.Add((set, obj));
            }
            else
            {
                problems.Add(
                    $"{reference} is in set {setOf[reference.Identity]} and again in set {set}, which is ignored; remove one of them"
                );
            }
        }

        (string Set, ManifestObjectReference Object)[] left = [.. inventory.Objects.Where(one => !setOf.ContainsKey(one.Object.Identity))];
        return new ManifestPlan(
            [.. wanted.OrderBy(one => Rank((string)one.Object["kind"]!))],
            isComplete ? [.. Enumerable.Reverse(left)] : [],
            new ManifestInventory([.. left, .. wanted.Select(one => (one.Set, ManifestObjectReference.Of(one.Object)))]),
            problems
        );
    }

    /// <summary>Orders namespaces and CRDs first, whichever file they are in, because other objects depend on them.</summary>
    private static int Rank(string kind) =>
        kind switch
        {
            "Namespace" => 0,
            "CustomResourceDefinition" => 1,
            _ => 2,
        };
}

/// <summary>The result of loading a manifest set.</summary>
/// <param name="Set">Null when it can't be read.</param>
/// <param name="Problem">Why the set can't be read, and what to do; null if it can.</param>
public sealed record LoadedManifestSet(string Name, ManifestSet? Set, string? Problem);
