using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Pki.Joining;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Decides whether the user has given up an object that is in no manifest set any more, so that it may be deleted. Absence is no evidence,
/// because it may come from an outdated file, a failed download or a refused replacement. The evidence is a set without problems that lacks
/// the object, a removed set whose ConfigMap was deleted too, or spec.kubeProxy.enabled set to false.
/// </summary>
internal sealed class PruneGuard
{
    private readonly IReadOnlyList<LoadedManifestSet> _sets;
    private readonly ManifestPlan _plan;
    private readonly List<KeptSet> _kept = [];

    private PruneGuard(IReadOnlyList<LoadedManifestSet> sets, ManifestPlan plan) => (_sets, _plan) = (sets, plan);

    /// <summary>The sets that have left the spec while their ConfigMaps exist.</summary>
    public IReadOnlyList<KeptSet> KeptSets => _kept;

    /// <exception cref="KubernetesApiException">The ConfigMap of a removed set can't be read.</exception>
    public static async Task<PruneGuard> ReadAsync(
        IObjectClient client,
        IReadOnlyList<LoadedManifestSet> sets,
        ManifestPlan plan,
        CancellationToken cancellationToken
    )
    {
        var guard = new PruneGuard(sets, plan);
        foreach (var set in plan.Leaving.Select(one => one.Set).Distinct(StringComparer.Ordinal).Where(guard.IsRemoved))
        {
            var existing = new List<ManifestObjectReference>();
            foreach (var map in guard.ConfigMapsOf(set))
            {
                if (await client.TryGetAsync($"/api/v1/namespaces/{map.Namespace}/configmaps/{map.Name}", cancellationToken) is not null)
                    existing.Add(map);
            }

            if (existing is [var first, ..])
            {
                var names = string.Join(' ', existing.Select(map => map.Name));
                guard._kept.Add(new KeptSet(set, $"kubectl -n {first.Namespace} delete configmap {names}"));
            }
        }

        return guard;
    }

    /// <param name="set">The set that the object has left.</param>
    /// <param name="refused">The objects that could not be applied in this run, each with its set.</param>
    public Evidence Decide(string set, ManifestObjectReference leaving, IReadOnlyList<(string Set, ManifestObjectReference Object)> refused)
    {
        if (_kept.Exists(kept => kept.Name == set))
            return Evidence.SetKept;

        // A set that can't be read in full may contain the object now, and any set may be the successor of a removed one.
        var isRemoved = IsRemoved(set);
        var troubled = _plan.Problems.Select(problem => problem.Set).Concat(refused.Select(one => one.Set));
        if (_sets.Any(one => one.Problem is not null) || troubled.Any(other => isRemoved || other == set))
            return Evidence.InDoubt;

        // A refused object of another set may be this object's replacement under a new name, kind or API group.
        if (refused.Any(one => one.Object.Kind == leaving.Kind || one.Object.Name == leaving.Name))
            return Evidence.InDoubt;
        return isRemoved && !OwnSets.Contains(set) && !_plan.Inventory.ConfigMaps.ContainsKey(set) ? Evidence.Unknown : Evidence.GivenUp;
    }

    private bool IsRemoved(string set) => _sets.All(one => one.Name != set);

    /// <summary>
    /// The ConfigMaps that protect a removed manifest set's objects from pruning while they exist. For DNS that is the Corefile's. A
    /// ConfigMap that another set uses does not count, because the set was only renamed.
    /// </summary>
    private IEnumerable<ManifestObjectReference> ConfigMapsOf(string set) =>
        set == ManifestsReference.Dns
            ? _plan.Leaving.Where(one => one.Set == set && one.Object.Kind == "ConfigMap").Select(one => one.Object)
        : _plan.Inventory.ConfigMaps.TryGetValue(set, out var name) && _sets.All(one => one.ConfigMap != name)
            ? [new("v1", "ConfigMap", ClusterNames.SystemNamespace, name)]
        : [];
}

/// <summary>What is known about an object that is in no set any more.</summary>
internal enum Evidence
{
    /// <summary>The user has given the object up.</summary>
    GivenUp,

    /// <summary>A set has a problem that may be the reason for the object's absence. The object stays until it is solved.</summary>
    InDoubt,

    /// <summary>The object's set has left the spec, but the set's ConfigMap exists.</summary>
    SetKept,

    /// <summary>The object's set has left the spec, and the inventory of an earlier release does not name the set's ConfigMap.</summary>
    Unknown,
}
