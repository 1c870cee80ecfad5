using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Validates the rules for a NodePool that its schema can't express. Kubelet settings and registries obey the ControlPlane's rules.
/// </summary>
internal static class NodePoolValidator
{
    /// <summary>Labels that the kubelet or cpctl sets. A pool that also set them would fight with that writer.</summary>
    private static readonly string[] Owned = ["kubernetes.io/hostname", "kubernetes.io/os", "kubernetes.io/arch", NodeLabels.ControlPlane];

    /// <param name="pool">The pool's spec.</param>
    /// <param name="cluster">The ControlPlane's spec; only its version matters.</param>
    /// <param name="kubelets">The kubelets of the pool's nodes.</param>
    /// <param name="secrets">The Secrets that the pool's files come from, by name.</param>
    public static IReadOnlyList<ConfigProblem> Of(
        NodePoolSpec pool,
        ControlPlaneSpec cluster,
        IReadOnlyList<NodeKubeletInfo> kubelets,
        IReadOnlyDictionary<string, Secret> secrets
    ) =>
        [
            .. PoolKubelet.Problems(pool.Kubelet, cluster, spec => SpecRules.Check(spec, [], kubelets)),
            .. MachineSpecValidator.Check(pool, secrets),
            .. RegistryRules.Check(pool.Registries),
            .. pool
                .Labels.Keys.Intersect(Owned, StringComparer.Ordinal)
                .Select(label => new ConfigProblem(
                    $"spec.labels.{label}",
                    "is set by the kubelet or by cpctl",
                    "the two would overwrite each other",
                    "Remove it."
                )),
            .. PoolLabelsAndTaints
                .Of(pool)
                .Taints.GroupBy(PoolLabelsAndTaints.IdOf, StringComparer.Ordinal)
                .Where(same => same.Count() > 1)
                .Select(same => new ConfigProblem(
                    "spec.taints",
                    $"contains {same.Key} twice",
                    "a Node has each taint once",
                    "Keep one of them."
                )),
        ];
}
