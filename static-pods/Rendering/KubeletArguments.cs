using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders the kubelet's command-line flags as an environment file that shells and systemd parse alike: <c>CPCTL_KUBELET_ARGS="--a=b
/// --c=d"</c>. Spec validation rejects characters that either would interpret.
/// </summary>
internal static class KubeletArguments
{
    public static string Render(ControlPlaneSpec spec, JsonArray? taints, ClusterRenderInputs facts, PoolKubelet? pool = null)
    {
        var trust = ComponentKeyHashes.Kubelet(facts.Keys);
        var version = ReleaseVersion.Parse(spec.Version);
        var flags = new FlagSet(KubernetesVersionTable.FixedFlags(ComponentNames.Kubelet, version))
        {
            ["config"] = NodeFiles.Paths.KubeletConfigFile,
            ["hostname-override"] = NodePlaceholders.NodeName,
            ["kubeconfig"] = facts.HasLocalEndpoint ? NodeFiles.Paths.LocalKubeletKubeconfig : NodeFiles.Paths.KubeletKubeconfig,
            ["node-ip"] = Subnets.IsDualStack(spec.Networking) ? NodePlaceholders.NodeIps : NodePlaceholders.NodeIp,
        };
        if (spec.Images.Pause is { } pause && Takes("pod-infra-container-image"))
            flags["pod-infra-container-image"] = pause;

        if (taints is { Count: > 0 } && Takes("register-with-taints"))
            flags["register-with-taints"] = string.Join(',', taints.OfType<JsonObject>().Select(Taint));

        flags.Override(PoolKubelet.Flags(spec.Kubelet, pool).Where(flag => pool?.Program is null || Takes(FlagName.Normalised(flag.Key))));
        return $"""
                # Written by cpctl from the ControlPlane object. Changes here are lost: set spec.kubelet instead.
                CPCTL_KUBELET_ARGS="{string.Join(' ', flags.ToArguments())}"

                """
            + (trust is null ? "" : $"{RevisionKeys.KubeletComment}{trust}. When they change, the agent restarts the kubelet.\n")
            + pool?.Program?.Lines
            + (pool is null ? "" : $"{PoolKubelet.Mark}{pool.Id}\n");

        bool Takes(string flag) => KubernetesVersionTable.Takes(ComponentNames.Kubelet, SettingKind.Flag, flag, version);
    }

    private static string Taint(JsonObject taint) => $"{taint["key"]}={taint["value"]}:{taint["effect"]}";
}
