using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Rejects a version change if the new kubelet would not accept a node pool's settings, such as a removed flag. Those kubelets would not
/// start after their package is upgraded.
/// </summary>
internal static class PoolKubeletCompatibilityRule
{
    public static IEnumerable<ConfigProblem> Check(
        ControlPlaneSpec spec,
        ControlPlaneSpec? before,
        IReadOnlyList<NodeKubeletInfo> kubelets
    ) =>
        before is null || before.Version == spec.Version
            ? []
            : from pool in kubelets.Select(kubelet => (kubelet.Pool, kubelet.PoolSettings)).Distinct()
            let settings = PoolKubelet.Read(pool.PoolSettings)?.Settings
            where settings is not null
            from problem in PoolKubelet.Problems(settings, spec, Of).DistinctBy(problem => problem.Path)
            select problem with
            {
                Path = $"NodePool {pool.Pool}: {problem.Path}",
            };

    private static IEnumerable<ConfigProblem> Of(ControlPlaneSpec spec) =>
        [.. ControlPlaneRules.Check(spec), .. ComponentFlagRule.Check(spec)];
}
