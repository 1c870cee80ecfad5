using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.StaticPods.Upgrades;
using Cpctl.Updates.Previews;

namespace Cpctl.Workstation.OnNode;

/// <summary>
/// Applies a cluster file's objects as <c>kubectl apply</c> does, with the same annotation, so that users can alternate between both and
/// <c>cpctl diff</c> predicts either. It writes nothing that the operator would reject.
/// </summary>
internal sealed class ClusterFileApplier(KubernetesClient api, KubectlManifestFile file)
{
    /// <returns>The changes, and why the operator would reject the objects. A rejection is an error only if there are changes.</returns>
    public async Task<(List<string> Changes, List<string> Refusals)> RunAsync(bool isDryRun, CancellationToken cancellationToken)
    {
        DropAlternatives(file.Cluster!);
        var preview = await new ManifestPreviewer(api, api, file).ReadAsync(cancellationToken);
        List<string> changes = [.. preview.Deletions.Select(deletion => $"DELETES {deletion}"), .. preview.Fields];
        if (!preview.Possible)
        {
            var refused = preview.Findings.Where(finding => finding.IsError);
            return (changes, [.. refused.Select(finding => $"{finding.About}: {finding.What}. {finding.Remedy}")]);
        }

        if (isDryRun)
            return (changes, []);
        foreach (var map in changes.Count > 0 ? file.ConfigMaps : [])
            await ManifestStorage.WriteAsync(api, WithItsKeysNoted(map), cancellationToken);
        await WriteAsync(ResourceTypes.ControlPlanes, ControlPlane.OnlyName, file.Cluster!, cancellationToken);
        foreach (var (name, spec) in file.Pools)
        {
            if (await api.TryGetAsync(ResourceTypes.NodePools, null, name, cancellationToken) is null)
            {
                var pool = new NodePool
                {
                    Metadata = new() { Name = name },
                    Spec = spec.Deserialize(ApiJson.Default.NodePoolSpec)!,
                };
                await api.CreateAsync(ResourceTypes.NodePools, pool, cancellationToken);
            }

            await WriteAsync(ResourceTypes.NodePools, name, spec, cancellationToken);
        }

        return (changes, []);
    }

    /// <summary>
    /// Sets the backup defaults of a new cluster to null if they conflict with the file's settings. They were never in an applied file, so
    /// a merge like that of <c>kubectl apply</c> would otherwise keep them.
    /// </summary>
    internal static void DropAlternatives(JsonObject spec)
    {
        if (spec["backup"]?["destination"] is JsonObject destination && destination["s3"] is not null)
            destination.TryAdd("directory", null);
        if (spec["backup"] is JsonObject backup && (bool?)backup["plaintext"] == true)
            backup.TryAdd("recipients", null);
    }

    /// <summary>
    /// Lists a ConfigMap's keys in an annotation, so that a preview can show a removed key. The values would be too large.
    /// </summary>
    internal static JsonObject WithItsKeysNoted(JsonObject map)
    {
        var (noted, last) = (map.DeepClone().AsObject(), map.DeepClone().AsObject());
        foreach (var data in new[] { last["data"], last["binaryData"] }.OfType<JsonObject>())
        {
            foreach (var key in data.Select(pair => pair.Key).ToList())
                data[key] = "";
        }

        (noted["metadata"]!["annotations"] ??= new JsonObject())[KubectlApplyPrediction.LastAppliedAnnotation] = last.ToJsonString();
        return noted;
    }

    /// <summary>Patches the object unconditionally, because the API server stores nothing for a patch that changes nothing.</summary>
    private async Task WriteAsync<T>(ResourceType<T> type, string name, JsonObject spec, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var last = KubectlApplyPrediction.LastApplied((await api.GetAsync(type, null, name, cancellationToken)).Metadata);
        var applied = new JsonObject
        {
            ["apiVersion"] = CpctlApiGroup.Current,
            ["kind"] = type.Kind,
            ["metadata"] = new JsonObject { ["name"] = name },
            ["spec"] = spec.DeepClone(),
        };
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["annotations"] = new JsonObject { [KubectlApplyPrediction.LastAppliedAnnotation] = applied.ToJsonString() },
            },
            ["spec"] = KubectlApplyPrediction.Patch(spec, last?["spec"] as JsonObject),
        };
        await api.MergePatchAsync(type, null, name, patch, cancellationToken);
    }
}
