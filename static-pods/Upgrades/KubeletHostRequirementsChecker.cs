using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>
/// Checks that each machine meets the host requirements of the kubelet version that it would run. The control-plane components do not have
/// these requirements.
/// </summary>
internal static class KubeletHostRequirementsChecker
{
    public static IEnumerable<Finding> Unmet(UpgradePlanInputs facts, ReleaseVersion server)
    {
        // Block an automatic update only if it is to a new minor version: patch releases keep the kubelet's host requirements.
        var isNextMinor = facts.Running.Any(running => server.IsNewerMinorThan(ReleaseVersion.Parse(running.Version)));
        return from node in facts.Nodes
            from unmet in Unmet(node, facts.Wanted, server.Minor)
            group node.Name by unmet into same
            select new Finding(Severity.Warning, string.Join(", ", same), same.Key.Text, same.Key.Remedy)
            {
                Check = isNextMinor ? UpgradeFindings.NextKubelet : "",
            };
    }

    private static IEnumerable<(string Text, string Remedy)> Unmet(UpgradeNode node, ControlPlaneSpec wanted, int minor)
    {
        if (
            minor >= SupportedReleases.NeedsContainerd2SinceKubernetesMinor
            && node.Runtime?.Split("://") is ["containerd", ['1', '.', ..] version]
        )
        {
            yield return (
                $"containerd {version} is too old for the kubelet of v1.{minor}",
                "Upgrade it to 2.0 or newer before the kubelet."
            );
        }

        if (minor >= SupportedReleases.NeedsCgroup2SinceKubernetesMinor && node.CgroupVersion == 1 && !AllowsCgroup1(node, wanted))
        {
            yield return (
                $"the machine uses cgroup version 1, with which the kubelet of v1.{minor} does not start",
                "Boot it with systemd.unified_cgroup_hierarchy=1 before the kubelet is upgraded, or set spec.kubelet.failCgroupV1 to false."
            );
        }
    }

    private static bool AllowsCgroup1(UpgradeNode node, ControlPlaneSpec wanted) =>
        JsonTree.Merge(wanted.Kubelet?.Configuration ?? [], PoolKubelet.Read(node.PoolSettings)?.Settings.Configuration)["failCgroupV1"]
            is JsonValue value
        && value.TryGetValue<bool>(out var fails)
        && !fails;
}
