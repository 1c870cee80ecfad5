using System.Text.Json.Nodes;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// A CRD whose objects etcd may still hold in an API version other than the current storage version. Kubernetes lists such versions in
/// status.storedVersions and never removes one by itself.
/// </summary>
/// <param name="Definition">The CRD's name, such as nodepools.cpctl.dev.</param>
/// <param name="Plural">The resource's plural name, such as nodepools.</param>
/// <param name="ResourceVersion">The CRD's resourceVersion. If it changes, the storage version may have changed too.</param>
/// <param name="Version">The current storage version.</param>
/// <param name="Earlier">The other versions, as in "v1alpha1, v1alpha2".</param>
internal sealed record StorageMigration(string Definition, string Plural, string ResourceVersion, string Version, string Earlier)
{
    /// <summary>The status patch that drops the earlier versions from storedVersions. It conflicts if the CRD has changed.</summary>
    public JsonObject Completion() =>
        new()
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = ResourceVersion },
            ["status"] = new JsonObject { ["storedVersions"] = new JsonArray(Version) },
        };

    /// <param name="definition">The stored CRD; null when it does not exist.</param>
    /// <returns>The pending storage version migration; null when the CRD needs none.</returns>
    public static StorageMigration? Of(JsonObject? definition)
    {
        if (definition is null || definition["metadata"]!["deletionTimestamp"] is not null)
            return null;
        var spec = definition["spec"]!;
        var storage = (string)spec["versions"]!.AsArray().Single(version => (bool)version!["storage"]!)!["name"]!;
        var earlier = (definition["status"]?["storedVersions"] as JsonArray ?? [])
            .Select(version => (string)version!)
            .Where(version => version != storage)
            .ToList();
        return earlier.Count == 0
            ? null
            : new StorageMigration(
                (string)definition["metadata"]!["name"]!,
                (string)spec["names"]!["plural"]!,
                (string)definition["metadata"]!["resourceVersion"]!,
                storage,
                string.Join(", ", earlier)
            );
    }
}
