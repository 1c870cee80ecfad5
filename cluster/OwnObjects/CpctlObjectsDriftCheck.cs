using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>Finds the objects of cpctl that were deleted or changed.</summary>
public static class CpctlObjectsDriftCheck
{
    /// <summary>
    /// Returns the manifests whose objects are missing or differ. An object that the client is forbidden to read counts as missing, because
    /// the lost permission means that cpctl's RBAC objects were deleted.
    /// </summary>
    public static async Task<IReadOnlyList<JsonObject>> MissingAsync(
        IKubernetesClient client,
        IEnumerable<JsonObject> manifests,
        CancellationToken cancellationToken
    )
    {
        var missing = new List<JsonObject>();
        foreach (var manifest in manifests)
        {
            if (!await IsThereAsync(client, manifest, cancellationToken))
                missing.Add(manifest);
        }

        return missing;
    }

    /// <summary>Strips a manifest to its kind and metadata, so that the drift check ignores content that key rotations change.</summary>
    public static JsonObject Existence(JsonObject manifest) =>
        new()
        {
            ["apiVersion"] = manifest["apiVersion"]!.DeepClone(),
            ["kind"] = manifest["kind"]!.DeepClone(),
            ["metadata"] = manifest["metadata"]!.DeepClone(),
        };

    private static async Task<bool> IsThereAsync(IKubernetesClient client, JsonObject manifest, CancellationToken cancellationToken)
    {
        try
        {
            return IsDefinition(manifest)
                ? await client.TryGetAsync(ResourceTypes.Definitions, null, (string)manifest["metadata"]!["name"]!, cancellationToken)
                    is not null
                : await client.TryGetAsync(manifest, cancellationToken) is { } stored && Holds(stored, manifest);
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    /// <summary>
    /// Whether the manifest is a CRD. CRDs are checked only for existence, because API servers add defaults to their schemas.
    /// </summary>
    private static bool IsDefinition(JsonObject manifest) => (string?)manifest["kind"] == "CustomResourceDefinition";

    /// <summary>
    /// Whether <paramref name="stored"/> contains every field of <paramref name="wanted"/>. Lists must match in length and order.
    /// </summary>
    internal static bool Holds(JsonNode? stored, JsonNode? wanted) =>
        (stored, wanted) switch
        {
            (JsonObject has, JsonObject fields) => fields.All(field => Holds(has[field.Key], field.Value)),
            (JsonArray has, JsonArray items) => has.Count == items.Count && has.Zip(items).All(pair => Holds(pair.First, pair.Second)),
            _ => JsonNode.DeepEquals(stored, wanted),
        };
}
