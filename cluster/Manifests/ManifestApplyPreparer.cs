using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Manifests;

/// <summary>Prepares a manifest for server-side apply, with cpctl's label and hash annotation.</summary>
internal static class ManifestApplyPreparer
{
    public const string FieldManager = "cpctl-manifests";

    /// <summary>The label whose value names the manifest set (the group of manifests) that the object belongs to.</summary>
    public const string Label = "cpctl.dev/manifests";

    /// <summary>Hash of the manifest that was applied last.</summary>
    public const string HashAnnotation = "cpctl.dev/manifest-hash";

    /// <summary>
    /// Metadata fields that only the API server writes. They are removed, because a manifest may come from "kubectl get -o yaml".
    /// </summary>
    private static readonly string[] OfTheServer =
    [
        "managedFields",
        "resourceVersion",
        "uid",
        "creationTimestamp",
        "generation",
        "selfLink",
    ];

    public static JsonObject Of(string set, JsonObject manifest, bool isNamespaced)
    {
        var obj = manifest.DeepClone().AsObject();
        var metadata = obj["metadata"]!.AsObject();
        obj.Remove("status");
        foreach (var field in OfTheServer)
            metadata.Remove(field);
        if (!isNamespaced)
            metadata.Remove("namespace");
        else if (string.IsNullOrEmpty(metadata["namespace"]?.ToString()))
            metadata["namespace"] = "default";
        var hash = Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(obj, ApiJson.Default.JsonObject)))[..16];
        Mapping(metadata, "labels")[Label] = set;
        Mapping(metadata, "annotations")[HashAnnotation] = hash;
        return obj;
    }

    /// <summary>
    /// Whether to force a conflicting server-side apply. This happens once per change of the manifest, as with <c>kubectl apply</c>.
    /// Forcing on every reconciliation would fight an autoscaler, or clear a certificate that another controller injects into a webhook.
    /// </summary>
    /// <param name="stored">The live object; null if it does not exist.</param>
    public static bool TakesOver(JsonObject? stored, JsonObject obj) => HashOf(stored) != HashOf(obj);

    private static string? HashOf(JsonObject? obj) => obj?["metadata"]?["annotations"]?[HashAnnotation]?.ToString();

    private static JsonObject Mapping(JsonObject metadata, string field)
    {
        if (metadata[field] is not JsonObject mapping)
            metadata[field] = mapping = [];
        return mapping;
    }
}
