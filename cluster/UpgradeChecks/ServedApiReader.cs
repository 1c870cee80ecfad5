using System.Net;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.UpgradeChecks;

/// <summary>Reads which APIs a cluster serves from discovery, which does not count as a use of a deprecated API.</summary>
internal sealed class ServedApiReader(IKubernetesClient api)
{
    private readonly Dictionary<string, JsonArray> _resources = new(StringComparer.Ordinal);

    /// <returns>The resource's verbs, such as "list"; null if this version of it is not served.</returns>
    public async Task<IReadOnlyList<string>?> VerbsAsync(string apiVersion, string resource, CancellationToken cancellationToken)
    {
        if (!_resources.TryGetValue(apiVersion, out var served))
        {
            served = await ReadAsync(apiVersion, cancellationToken);
            _resources.Add(apiVersion, served);
        }

        var found = served.OfType<JsonObject>().FirstOrDefault(entry => entry["name"]?.ToString() == resource);
        return found is null ? null : [.. (found["verbs"] as JsonArray ?? []).Select(verb => verb?.ToString() ?? "")];
    }

    private async Task<JsonArray> ReadAsync(string apiVersion, CancellationToken cancellationToken)
    {
        try
        {
            return (await api.GetObjectAsync($"/apis/{apiVersion}", cancellationToken))["resources"] as JsonArray ?? [];
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.NotFound)
        {
            return [];
        }
    }
}
