using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>Uses API discovery to find the version in which the API server serves a resource.</summary>
internal static class ServedVersionDiscovery
{
    /// <returns>The preferred version among those that serve the resource; null when none does.</returns>
    public static async Task<string?> FindAsync(IKubernetesClient client, StoredResource resource, CancellationToken cancellationToken)
    {
        if (resource.Group.Length == 0)
            return "v1";
        var group = await ReadAsync(client, $"/apis/{resource.Group}", cancellationToken);
        var preferred = (string?)group?["preferredVersion"]?["version"];
        foreach (
            var version in List(group?["versions"])
                .Select(one => (string?)one?["version"])
                .OfType<string>()
                .OrderBy(version => version != preferred)
        )
        {
            var served = await ReadAsync(client, $"/apis/{resource.Group}/{version}", cancellationToken);
            if (List(served?["resources"]).Any(one => (string?)one?["name"] == resource.Plural))
                return version;
        }

        return null;
    }

    private static async Task<JsonNode?> ReadAsync(IKubernetesClient client, string path, CancellationToken cancellationToken)
    {
        try
        {
            return StrictJson.Parse(await client.GetRawAsync(path, cancellationToken));
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    private static JsonArray List(JsonNode? node) => node as JsonArray ?? [];
}
