using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Finds the writes after which Kubernetes or an operator may delete data. Pure.</summary>
internal static class DataLossRiskDetector
{
    /// <param name="live">The object that is overwritten; null if the object is created.</param>
    /// <returns>How the write can delete data; null if it can't.</returns>
    public static string? Risk(ApiObject past, ApiObject? live) =>
        (past.Kind.Id, live) switch
        {
            // A restored VolumeSnapshotContent has the VolumeSnapshot's old uid, so the snapshot controller treats the snapshot as deleted.
            (_, null) => past.Kind.Kind == "VolumeSnapshotContent" && past.Text("spec", "deletionPolicy") == "Delete"
                ? "its deletionPolicy is Delete"
                : null,
            (ObjectKind.Definitions, { } now) => Schema(now).Except(Schema(past), StringComparer.Ordinal).FirstOrDefault() is { } lost
                ? $"its resources would lose {lost}"
                : null,
            ("statefulsets.apps", { } now)
                when past.Text("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled") == "Delete"
                    && Ordinals(now).Except(Ordinals(past)).Any() => "it would scale down, which deletes claims",
            (ObjectKind.Claims or ObjectKind.Volumes or ObjectKind.Namespaces, { } now)
                when ObjectGraph.UidOf(past) == ObjectGraph.UidOf(now) && past.Owners.Count() > now.Owners.Count() =>
                "it would get an owner back, and be deleted with that",
            (_, { } now) => DeletingPolicy("spec", past.Json["spec"], now.Json["spec"]),
        };

    /// <summary>Finds a field, such as a reclaim, retention or deletion policy, that would change to a value that deletes.</summary>
    private static string? DeletingPolicy(string path, JsonNode? past, JsonNode? live) =>
        past is JsonObject fields
            ? fields
                .Select(one => DeletingPolicy($"{path}.{one.Key}", one.Value, ObjectJson.At(live, one.Key)))
                .FirstOrDefault(risk => risk is not null)
        : path.Contains("policy", StringComparison.OrdinalIgnoreCase)
        && past?.ToString().ToUpperInvariant() is "DELETE" or "RECYCLE" or "WIPEOUT"
        && !JsonNode.DeepEquals(past, live)
            ? $"{path} would become {past}"
        : null;

    private static IEnumerable<int> Ordinals(ApiObject set) =>
        Enumerable.Range(
            int.Parse(set.Text("spec", "ordinals", "start") ?? "0", CultureInfo.InvariantCulture),
            int.Parse(set.Text("spec", "replicas") ?? "1", CultureInfo.InvariantCulture)
        );

    /// <summary>Lists a CRD's versions, and the paths of the fields that each version stores.</summary>
    private static IEnumerable<string> Schema(ApiObject definition) =>
        ObjectJson
            .Items(ObjectJson.At(definition.Json, "spec", "versions"))
            .SelectMany(version => Paths($"{version["name"]}", ObjectJson.At(version, "schema", "openAPIV3Schema")));

    private static IEnumerable<string> Paths(string path, JsonNode? schema) =>
        [
            path,
            .. (ObjectJson.At(schema, "properties") as JsonObject ?? []).SelectMany(one => Paths($"{path}.{one.Key}", one.Value)),
            .. ((string[])["items", "additionalProperties", "x-kubernetes-preserve-unknown-fields"])
                .Where(key => ObjectJson.At(schema, key) is not null)
                .SelectMany(key => Paths($"{path}.*", ObjectJson.At(schema, key))),
        ];
}
