using System.Text.Json.Nodes;

namespace Cpctl.Cluster.Manifests;

/// <summary>Decides which objects to prune: only those that the operator applied itself and whose deletion loses no data.</summary>
internal static class PruneRule
{
    /// <param name="stored">The live object; null if it does not exist.</param>
    /// <param name="applied">The UIDs of the objects just applied, because one object may be served under two API groups.</param>
    public static PruneAction Decide(JsonObject? stored, IReadOnlySet<string> applied)
    {
        if (stored?["metadata"] is not JsonObject metadata || metadata["deletionTimestamp"] is not null || !IsOwn(metadata))
            return PruneAction.Forget;
        if (metadata["uid"]?.ToString() is not { Length: > 0 } uid || applied.Contains(uid))
            return PruneAction.Forget;
        return stored["kind"]?.ToString() is "Namespace" or "CustomResourceDefinition" or "PersistentVolumeClaim" or "PersistentVolume"
            ? PruneAction.Keep
            : PruneAction.Delete;
    }

    /// <summary>
    /// Whether the operator owns the live object, and so may prune it. A user removes cpctl's label to keep the object. The field manager
    /// proves that the operator applied this very object, not one that another client recreated with the same labels.
    /// </summary>
    private static bool IsOwn(JsonObject metadata) =>
        metadata["labels"]?[ManifestApplyPreparer.Label] is not null
        && metadata["managedFields"] is JsonArray managers
        && managers.Any(manager =>
            manager?["manager"]?.ToString() == ManifestApplyPreparer.FieldManager && manager?["operation"]?.ToString() == "Apply"
        );
}

/// <summary>What the operator does with an applied object that was removed from the manifests.</summary>
internal enum PruneAction
{
    /// <summary>The object is already gone, or is not cpctl's to delete, so cpctl only stops tracking it.</summary>
    Forget,

    /// <summary>The operator keeps the object for a user to delete, because deleting it would also delete data or other objects.</summary>
    Keep,

    /// <summary>The operator deletes the object.</summary>
    Delete,
}
