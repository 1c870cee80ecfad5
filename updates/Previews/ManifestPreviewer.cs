using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.Previews;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.KubeClient;
using Cpctl.Machines.Previews;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Updates.Previews;

/// <summary>Collects every effect that a file would have on the cluster, for <c>cpctl diff</c>. It changes nothing.</summary>
/// <param name="objects">Reads the objects of manifest sets: ConfigMaps with user manifests that the operator applies.</param>
public sealed class ManifestPreviewer(IKubernetesClient api, IDynamicClient objects, KubectlManifestFile file)
{
    /// <summary>
    /// Previews <c>kubectl apply</c> of the file. The result includes a preview of <c>kubectl replace</c> if that would differ.
    /// </summary>
    /// <exception cref="CpctlException">Not a cpctl cluster (exit code 1), or a ConfigMap is not a manifest set (2).</exception>
    public async Task<SpecPreview> ReadAsync(CancellationToken cancellationToken)
    {
        var applied = await ReadAsync(replaces: false, cancellationToken);
        var replaced = await ReadAsync(replaces: true, cancellationToken);
        return replaced.Fields.SequenceEqual(applied.Fields, StringComparer.Ordinal) ? applied : applied with { IfReplaced = replaced };
    }

    private async Task<SpecPreview> ReadAsync(bool replaces, CancellationToken cancellationToken)
    {
        var stored = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var fields = new List<string>();
        var facts = await new UpgradeInputsReader(api).ReadAsync(Change, cancellationToken);
        var maps = await ConfigMapsAsync(facts, replaces, fields, cancellationToken);
        var preview = SpecPreview.Of(facts.Present, facts);
        if (!preview.Possible || fields.Count + file.Pools.Count == 0)
            return preview.WithFields(fields);

        try
        {
            var nodes = await api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken);
            foreach (var pool in await PoolsAsync(facts, nodes, replaces, fields, cancellationToken))
                preview = await AddAsync(preview, pool, facts, cancellationToken);
            preview = preview.With(
                await new AddOnChangePreview(api, objects, nodes).ReadAsync(facts.Present, facts.Wanted, maps, cancellationToken)
            );
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden && file.Pools.Count + maps.Count == 0)
        {
            // Warn that the preview is incomplete: RBAC rules written for an older `cpctl diff` don't allow reading NodePools or add-ons.
            var unknown = $"effects on pools and add-ons, deletions too, may be missing: {e.Message}";
            preview = preview with
            {
                Findings = [.. preview.Findings, new(Severity.Warning, "cluster", unknown, "Use an account that may read them.")],
            };
        }

        return preview.WithFields(fields);

        ControlPlaneSpec Change(ControlPlaneSpec present)
        {
            var wanted =
                file.Cluster is not { } written ? present
                : replaces ? KubectlApplyPrediction.Replaced(present, written)
                : KubectlApplyPrediction.Applied(present, written, LastSpec(stored?.Metadata));
            fields.AddRange(SpecFieldDiff.Between(present, wanted));
            return wanted;
        }
    }

    private static JsonObject? LastSpec(ObjectMeta? metadata) => KubectlApplyPrediction.LastApplied(metadata)?["spec"] as JsonObject;

    /// <returns>The previewed file's ConfigMaps as they would be after it is applied.</returns>
    private async Task<List<ConfigMap>> ConfigMapsAsync(
        UpgradePlanInputs facts,
        bool replaces,
        List<string> fields,
        CancellationToken cancellationToken
    )
    {
        var maps = new List<ConfigMap>();
        foreach (var written in file.ConfigMaps)
        {
            var (ns, name) = (written["metadata"]!["namespace"]?.ToString(), written["metadata"]!["name"]!.ToString());
            if (
                ns != WellKnownNames.SystemNamespace
                || !facts.Wanted.Manifests.Concat(facts.Present.Manifests).Any(set => set.ConfigMap == name)
            )
            {
                throw new CpctlException(
                    ExitCode.BadInput,
                    $"can't show the effect of ConfigMap {name}",
                    $"it is not a ConfigMap in namespace {WellKnownNames.SystemNamespace} that spec.manifests names",
                    "Give it that namespace and add its set to the ControlPlane, or use `kubectl diff` for it."
                );
            }

            var stored = await ManifestStorage.ReadAsync(api, name, cancellationToken);
            var present = JsonSerializer.SerializeToNode(stored ?? new(), ApiJson.Default.ConfigMap)!.AsObject();
            var wanted = KubectlApplyPrediction.Merge(
                replaces ? null : present,
                ManifestStorage.KeepRendered(written, stored),
                KubectlApplyPrediction.LastApplied(stored?.Metadata)
            );
            maps.Add(wanted.Deserialize(ApiJson.Default.ConfigMap)!);
            fields.AddRange(SpecFieldDiff.Between($"ConfigMap {name} data", present["data"], wanted["data"]));
            fields.AddRange(SpecFieldDiff.Between($"ConfigMap {name} binaryData", present["binaryData"], wanted["binaryData"]));
        }

        return maps;
    }

    /// <returns>A preview for every NodePool in the cluster or the file, and one for the nodes that have no pool.</returns>
    private async Task<List<PoolChangePreview>> PoolsAsync(
        UpgradePlanInputs facts,
        IReadOnlyList<KubeNode> nodes,
        bool replaces,
        List<string> fields,
        CancellationToken cancellationToken
    )
    {
        var stored = await StoredPoolsAsync(cancellationToken);
        var poolOf = facts.Nodes.ToDictionary(node => node.Name, node => node.Pool, StringComparer.Ordinal);
        KubeNode[] NodesOf(string? pool) => [.. nodes.Where(node => poolOf.TryGetValue(node.Metadata.Name!, out var own) && own == pool)];

        List<PoolChangePreview> pools = [new(null, new(), new(), NodesOf(null))];
        foreach (var name in stored.Select(pool => pool.Metadata.Name!).Union(file.Pools.Keys, StringComparer.Ordinal))
        {
            var pool = stored.FirstOrDefault(one => one.Metadata.Name == name);
            var present = pool?.Spec ?? new();
            var wanted = file.Pools.TryGetValue(name, out var written)
                ? KubectlApplyPrediction
                    .Merge(replaces ? null : Json(present), written, LastSpec(pool?.Metadata))
                    .Deserialize(ApiJson.Default.NodePoolSpec)!
                : present;
            if (pool is null)
                fields.Add($"NodePool {name} is new");
            fields.AddRange(SpecFieldDiff.Between($"NodePool {name} spec", Json(present), Json(wanted)));
            pools.Add(new(name, present, wanted, NodesOf(name)));
        }

        return pools;
    }

    private static JsonObject Json(NodePoolSpec spec) => JsonSerializer.SerializeToNode(spec, ApiJson.Default.NodePoolSpec)!.AsObject();

    private async Task<IReadOnlyList<NodePool>> StoredPoolsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await api.ListAllAsync(ResourceTypes.NodePools, null, null, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return []; // The cluster runs a release without pools.
        }
    }

    /// <summary>
    /// Adds the effects on one NodePool to the preview. For an invalid pool it adds the problems instead: as errors if the previewed file
    /// defines the pool, and otherwise as warnings.
    /// </summary>
    private async Task<SpecPreview> AddAsync(
        SpecPreview preview,
        PoolChangePreview pool,
        UpgradePlanInputs facts,
        CancellationToken cancellationToken
    )
    {
        var secrets = new Dictionary<string, Secret>(StringComparer.Ordinal);
        foreach (var name in (pool.Wanted.Machine?.Files ?? []).Select(one => one.Secret?.Name).OfType<string>())
        {
            if (await api.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, name, cancellationToken) is { } secret)
                secrets[name] = secret;
        }

        if (pool.Name is null || pool.Problems(facts.Wanted, secrets) is not { Count: > 0 } problems)
            return preview.With(pool.Effects(facts.Present, facts.Wanted));
        var isInFile = file.Pools.ContainsKey(pool.Name);
        var findings = problems.Select(problem => new Finding(
            isInFile ? Severity.Error : Severity.Warning,
            $"NodePool {pool.Name} {problem.Path}",
            $"{problem.What}; {problem.Why}",
            problem.Remedy
        ));
        return preview with
        {
            Possible = preview.Possible && !isInFile,
            Findings = [.. preview.Findings.Concat(findings).OrderBy(finding => finding.Severity)],
        };
    }
}
