using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.KubeClient;

namespace Cpctl.Recovery.Drills;

/// <summary>
/// Makes a backup's temporary API server call the running cluster's conversion webhooks. Each CRD in the temporary etcd gets its webhook as
/// a URL, whose host the pod's hosts file resolves to the Service's current address. The backup's Services stay unchanged, and an
/// annotation saves the CRD's original webhook for <see cref="Undo"/>.
/// </summary>
internal sealed class ConversionWebhookRedirector
{
    private const string Annotation = "cpctl.dev/live-definition";

    /// <summary>The edited CRDs, by etcd key.</summary>
    public Dictionary<string, byte[]> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>The webhooks' addresses, by host name.</summary>
    public Dictionary<string, string> Hosts { get; } = new(StringComparer.Ordinal);

    /// <summary>Restores the original conversion webhook in a CRD that was read from the backup's API server.</summary>
    /// <returns>The CRD's versions that the running cluster serves; null if they are unknown.</returns>
    public static IReadOnlyList<string>? Undo(JsonObject definition)
    {
        var metadata = definition["metadata"]!.AsObject();
        if (metadata["annotations"] is not JsonObject all || StrictJson.TryParse((string?)all[Annotation]) is not JsonObject kept)
            return null;
        all.Remove(Annotation);
        if (all.Count == 0)
            metadata.Remove("annotations");
        if (definition["spec"]?["conversion"]?["webhook"] is { } webhook)
            webhook["clientConfig"] = kept["own"]?.DeepClone();
        return kept["served"]?.ToString().Split(',');
    }

    /// <summary>Edits the snapshot's CRDs. Encrypted CRDs are not edited, and none are if the running cluster does not answer.</summary>
    public async Task ReadAsync(IByteSource snapshot, IDynamicClient cluster, CancellationToken cancellationToken)
    {
        var stored = new List<(string Key, byte[] Value)>();
        SnapshotKeyReader.Visit(
            snapshot,
            (key, value) =>
            {
                if (WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.CustomResourceDefinitions))
                    stored.Add((Encoding.UTF8.GetString(key), value.ToArray()));
            },
            cancellationToken
        );
        foreach (var (key, value) in stored)
        {
            try
            {
                var definition = StrictJson.ParseObject(value);
                var isEdited = await EditAsync(definition, cluster, cancellationToken);

                // Skip a CRD that the edit has made larger than etcd accepts.
                if (isEdited && StrictJson.ToUtf8(definition) is { Length: < 1_500_000 } json)
                    Values[key] = json;
            }
            catch (Exception e) when (e is JsonException or KubernetesApiException or KubernetesTransportException)
            {
                if (e is not JsonException)
                    return;
            }
        }
    }

    /// <returns>False if the CRD was not edited because it has only one version, so there is nothing to convert or choose.</returns>
    internal async Task<bool> EditAsync(JsonObject definition, IDynamicClient cluster, CancellationToken cancellationToken)
    {
        var metadata = definition["metadata"]!;
        var conversion = definition["spec"]?["conversion"];
        if (definition["spec"]?["versions"] is not JsonArray { Count: > 1 })
            return false;
        var live = await cluster.TryGetAsync(
            $"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{(string?)metadata["name"]}",
            cancellationToken
        );
        var served = (live?["spec"]?["versions"]?.AsArray() ?? []).Where(version => (bool?)version!["served"] == true);

        // API servers store CRDs as v1beta1, which has the webhook in a different field than v1.
        var own = conversion?["webhookClientConfig"] ?? conversion?["webhook"]?["clientConfig"];
        (metadata["annotations"] ??= new JsonObject())[Annotation] = new JsonObject
        {
            ["own"] = own?.DeepClone(),
            ["served"] = string.Join(',', served.Select(version => (string?)version!["name"])),
        }.ToJsonString();
        if (own is null)
            return true;

        var present = (live?["spec"]?["conversion"]?["webhook"]?["clientConfig"] ?? own).DeepClone().AsObject();
        if (present["service"] is { } service)
        {
            var (ns, name) = ((string?)service["namespace"], (string?)service["name"]);
            var found = await cluster.TryGetAsync($"/api/v1/namespaces/{ns}/services/{name}", cancellationToken);
            if (IPAddress.TryParse((string?)found?["spec"]?["clusterIP"], out var address))
            {
                Hosts[$"{name}.{ns}.svc"] = address.ToString();
                present["url"] = $"https://{name}.{ns}.svc:{service["port"]?.ToString() ?? "443"}{(string?)service["path"]}";
                present.Remove("service");
            }
        }

        own.Parent![own.GetPropertyName()] = present;
        return true;
    }
}
