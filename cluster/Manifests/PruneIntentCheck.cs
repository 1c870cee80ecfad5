using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Decides whether an object that is no longer in any manifest set may be deleted. It could be missing by accident, through an outdated
/// file, a failed download or a replacement that the API server rejected. So the user's intent must be clear: the object's set lacks it and
/// has no problems, or the set and its ConfigMap were both removed, or (for kube-proxy) spec.kubeProxy.enabled is false.
/// </summary>
internal sealed class PruneIntentCheck
{
    private readonly IReadOnlyList<LoadedManifestSet> _sets;
    private readonly ManifestPlan _plan;
    private readonly List<RetainedManifestSet> _kept = [];

    private PruneIntentCheck(IReadOnlyList<LoadedManifestSet> sets, ManifestPlan plan) => (_sets, _plan) = (sets, plan);

    /// <summary>The manifest sets that left the spec, and whose objects are kept because their ConfigMaps still exist.</summary>
    public IReadOnlyList<RetainedManifestSet> KeptSets => _kept;

    /// <exception cref="KubernetesApiException">The ConfigMap of a removed set can't be read.</exception>
    public static async Task<PruneIntentCheck> ReadAsync(
        IDynamicClient client,
        IReadOnlyList<LoadedManifestSet> sets,
        ManifestPlan plan,
        CancellationToken cancellationToken
    )
    {
        var guard = new PruneIntentCheck(sets, plan);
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
                guard._kept.Add(new RetainedManifestSet(set, $"kubectl -n {first.Namespace} delete configmap {names}"));
            }
        }

        return guard;
    }

    /// <param name="set">The set that the object has left.</param>
    /// <param name="refused">The objects that could not be applied in this run, each with its set.</param>
    public PruneIntent Decide(
        string set,
        ManifestObjectReference leaving,
        IReadOnlyList<(string Set, ManifestObjectReference Object)> refused
    )
    {
        if (_kept.Exists(kept => kept.Name == set))
            return PruneIntent.SetKept;

        // Keep the object while any set is unreadable or its own set has a problem. If its set was removed, any set's problem keeps it.
        var isRemoved = IsRemoved(set);
        var troubled = _plan.Problems.Select(problem => problem.Set).Concat(refused.Select(one => one.Set));
        if (_sets.Any(one => one.Problem is not null) || troubled.Any(other => isRemoved || other == set))
            return PruneIntent.InDoubt;

        // Do not prune the object if the API server rejected a possible replacement under a new name, kind or API group.
        if (refused.Any(one => one.Object.Kind == leaving.Kind || one.Object.Name == leaving.Name))
            return PruneIntent.InDoubt;
        return isRemoved && !BuiltInManifestSets.Contains(set) && !_plan.Inventory.ConfigMaps.ContainsKey(set)
            ? PruneIntent.Unknown
            : PruneIntent.GivenUp;
    }

    private bool IsRemoved(string set) => _sets.All(one => one.Name != set);

    /// <summary>
    /// Returns the ConfigMaps that a user must delete before the objects of a removed manifest set are pruned. That is the ConfigMap with
    /// the set's manifests or, for DNS, with the Corefile. Returns nothing if the spec now lists the same ConfigMap under another set name,
    /// because that is a rename and not a removal.
    /// </summary>
    private IEnumerable<ManifestObjectReference> ConfigMapsOf(string set) =>
        set == ManifestsReference.Dns
            ? _plan.Leaving.Where(one => one.Set == set && one.Object.Kind == "ConfigMap").Select(one => one.Object)
        : _plan.Inventory.ConfigMaps.TryGetValue(set, out var name) && _sets.All(one => one.ConfigMap != name)
            ? [new("v1", "ConfigMap", WellKnownNames.SystemNamespace, name)]
        : [];
}

/// <summary>Whether the user meant to remove an applied object that no manifest set contains any more.</summary>
internal enum PruneIntent
{
    /// <summary>The user removed the object from the manifests on purpose, so it may be deleted.</summary>
    GivenUp,

    /// <summary>
    /// The object may be missing from the manifests only because a manifest set has a problem. It is kept until the problem is solved.
    /// </summary>
    InDoubt,

    /// <summary>The object is kept: its manifest set was removed from the spec, but the set's ConfigMap still exists.</summary>
    SetKept,

    /// <summary>
    /// The user's intent is unknown: the object's manifest set was removed from the spec, but an earlier release did not record the set's
    /// ConfigMap, so its deletion can't be checked.
    /// </summary>
    Unknown,
}
