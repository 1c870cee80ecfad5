using System.Collections.Frozen;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cluster.Previews;

/// <summary>Predicts what the operator would do to kube-proxy, DNS and the user's manifests, by the same logic. It only reads.</summary>
/// <param name="objects">Reads the objects that would be removed from their manifest sets.</param>
/// <param name="nodes">Every Node.</param>
public sealed class AddOnChangePreview(IKubernetesClient api, IDynamicClient objects, IReadOnlyList<KubeNode> nodes)
{
    /// <param name="present">The cluster's current effective spec.</param>
    /// <param name="wanted">The effective spec that would result from applying the user's file.</param>
    /// <param name="written">The manifest ConfigMaps that the user's file changes, with their new content.</param>
    /// <exception cref="KubernetesApiException">The API server refuses a read.</exception>
    public async Task<IReadOnlyList<PreviewedChange>> ReadAsync(
        ControlPlaneSpec present,
        ControlPlaneSpec wanted,
        IReadOnlyList<ConfigMap> written,
        CancellationToken cancellationToken
    )
    {
        var stored = await ManifestInventory.ReadAsync(api, cancellationToken);
        var setsBefore = await SetsAsync(present, [], cancellationToken);
        var sets = await SetsAsync(wanted, written, cancellationToken);
        var before = ManifestPlan.Of(setsBefore, stored);
        var after = ManifestPlan.Of(sets, before.Inventory);
        var guard = await PruneIntentCheck.ReadAsync(objects, sets, after, cancellationToken);
        return
        [
            .. await LeavingAsync(before, after, guard, cancellationToken),
            .. guard
                .KeptSets.Where(set => setsBefore.Any(one => one.Name == set.Name))
                .Select(set => new PreviewedChange($"add-ons: {set.What}: {set.Remedy}")),
            .. after.Problems.Except(before.Problems).Select(problem => new PreviewedChange($"add-ons: {problem.Text}")),
            .. Applied(before, after),
        ];
    }

    /// <summary>
    /// Renders the manifest sets as they would be once every node runs the spec. Rendering inputs that the preview does not compare, such
    /// as the CA certificates, are left empty.
    /// </summary>
    private async Task<IReadOnlyList<LoadedManifestSet>> SetsAsync(
        ControlPlaneSpec spec,
        IReadOnlyList<ConfigMap> written,
        CancellationToken cancellationToken
    ) =>
        [
            .. BuiltInManifestSets.Loaded(
                KubeProxyManifests.Name,
                KubeProxyManifests.Render(spec, new KubeProxyRenderInputs("", "", [spec.Version], []))
            ),
            .. BuiltInManifestSets.Loaded(
                ManifestsReference.Dns,
                DnsManifests.Render(spec, new DnsRenderInputs("", [spec.Version], nodes))
            ),
            .. (await UserManifestLoader.ReadAsync(api, spec, cancellationToken)).Zip(spec.Manifests, (set, entry) =>
                written.FirstOrDefault(map => map.Metadata.Name == entry.ConfigMap) is { } map ? UserManifestLoader.Read(entry, map) : set
            ),
        ];

    private async Task<List<PreviewedChange>> LeavingAsync(
        ManifestPlan before,
        ManifestPlan after,
        PruneIntentCheck guard,
        CancellationToken cancellationToken
    )
    {
        var kinds = new KindPathResolver(objects);
        var effects = new List<PreviewedChange>();
        var staying = new List<(string Set, string Object)>();
        foreach (var (set, reference) in after.Leaving)
        {
            var evidence = guard.Decide(set, reference, []);
            if (evidence == PruneIntent.SetKept || await kinds.FindAsync(reference, cancellationToken) is not { } place)
                continue;
            var pruning = PruneRule.Decide(await objects.TryGetAsync(place.Path, cancellationToken), FrozenSet<string>.Empty);
            if (pruning == PruneAction.Delete && evidence == PruneIntent.GivenUp)
                effects.Add(PreviewedChange.Deletion($"{reference} of set {set}"));
            else if (pruning != PruneAction.Forget && !before.Leaving.Contains((set, reference)))
                staying.Add((set, reference.ToString()));
        }

        effects.AddRange(
            staying
                .GroupBy(one => one.Set, one => one.Object, StringComparer.Ordinal)
                .Select(set => new PreviewedChange(
                    $"set {set.Key}: no longer contains {NameList.Of(set)}, which cpctl does not delete now"
                ))
        );
        return effects;
    }

    private static IEnumerable<PreviewedChange> Applied(ManifestPlan before, ManifestPlan after)
    {
        var present = before.ToApply.ToDictionary(one => ManifestObjectReference.Of(one.Object).Identity, one => one.Object);
        return from one in after.ToApply
            let reference = ManifestObjectReference.Of(one.Object)
            let old = present.GetValueOrDefault(reference.Identity)
            where !JsonNode.DeepEquals(old, one.Object)
            let verb = old is null ? "applies"
            : JsonNode.DeepEquals(Pods(old), Pods(one.Object)) ? "changes"
            : "replaces the pods of"
            group reference.ToString() by (one.Set, Verb: verb) into same
            select new PreviewedChange($"set {same.Key.Set}: {same.Key.Verb} {NameList.Of(same)}");
    }

    private static JsonNode? Pods(JsonObject obj) =>
        obj["kind"]?.ToString() is "Deployment" or "DaemonSet" or "StatefulSet" ? (obj["spec"] as JsonObject)?["template"] : null;
}
