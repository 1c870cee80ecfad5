using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>
/// Builds the patch that gives a restored object its ownerReferences and managedFields after its creation. Owners can't be set earlier: a
/// Secret must exist before the custom resource that owns it, and the garbage collector deletes an object whose owner does not exist. Nor
/// can managedFields: a create gives every field to the creator, so server-side apply (Helm 4, Flux) would report conflicts.
/// </summary>
internal static class OwnershipPatch
{
    /// <summary>
    /// The field manager with which a restore creates objects. If an object still lists this manager, its ownerReferences have not been
    /// restored yet.
    /// </summary>
    public const string Unlinked = "cpctl-restore";

    public const string Manager = "cpctl-link";

    /// <summary>The names of the object's owners, in the order of its ownerReferences; null for an owner of an unknown kind.</summary>
    public static IEnumerable<ObjectName?> OwnerNames(ApiObject obj, IReadOnlyList<ObjectKind> kinds) =>
        from owner in obj.Owners
        let ownerGroup = ((string?)owner["apiVersion"])?.Split('/') is [var first, _] ? first : ""
        let kind = kinds.FirstOrDefault(one => one.Group == ownerGroup && one.Kind == (string?)owner["kind"])
        select kind is null
            ? (ObjectName?)null
            : new ObjectName(kind.Id, kind.IsNamespaced ? obj.Name.Namespace : null, (string)owner["name"]!);

    /// <summary>Builds the patch that restores ownerReferences. The live object keeps its owners, and gets no second controller.</summary>
    /// <param name="uids">The current uid of each owner in <paramref name="past"/>; null for one that does not exist.</param>
    public static JsonObject Patch(ApiObject past, ApiObject live, IReadOnlyList<string?> uids)
    {
        // To clear managedFields, send a list with one empty entry, because the API server ignores an empty list.
        var metadata = new JsonObject
        {
            ["managedFields"] = past.Metadata["managedFields"]?.DeepClone() ?? new JsonArray(new JsonObject()),
        };
        var owners = live.Owners.Select(owner => owner.DeepClone()).ToList();
        foreach (var (owner, uid) in past.Owners.Zip(uids))
        {
            // Replace the reference to the owner's old uid, because it would still make the garbage collector delete the object.
            owners.RemoveAll(other => uid is not null && (string?)other["uid"] != uid && JsonNode.DeepEquals(other["uid"], owner["uid"]));
            if (uid is null || owners.Exists(other => (string?)other["uid"] == uid || (Controls(other) && Controls(owner))))
                continue;
            owners.Add(owner.DeepClone());
            owners[^1]["uid"] = uid;
            metadata["ownerReferences"] = new JsonArray([.. owners.Select(one => one.DeepClone())]);
        }

        return new JsonObject { ["metadata"] = metadata };
    }

    private static bool Controls(JsonNode owner) => (bool?)owner["controller"] == true;
}
