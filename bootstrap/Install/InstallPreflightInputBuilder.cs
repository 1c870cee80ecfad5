using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install;

/// <summary>Builds the input of the preflight checks from a bootstrap request.</summary>
public static class InstallPreflightInputBuilder
{
    public static PreflightInput Subject(BootstrapRequestResolver.BootstrapInput request, NodePaths paths)
    {
        var spec = request.Record.ControlPlane.Spec;
        var facts = new ClusterRenderInputs(Guid.Empty, spec.ControlPlaneEndpoint ?? "", spec.Images.Cpctl ?? "");
        return new PreflightInput
        {
            Paths = paths,
            NodeName = request.Record.NodeName,
            NodeIp = request.Record.NodeIp,
            SecondIp = request.Record.SecondIp,
            IsResumed = request.IsResumed,
            IsRestore = request.Record.Restored is not null,
            Spec = spec,
            PodSubnet = spec.Networking.PodSubnet,
            HasVxlan = spec.PodNetwork is not null,
            KubernetesVersion = spec.Version.Length == 0 ? null : spec.Version,
            Images = [.. Images.All(spec, facts).Where(image => image.Length > 0)],
            KubeletFailsOnSwap = spec.Kubelet?.Configuration?["failSwapOn"]?.GetValue<bool>() ?? true,
            Ignored = request.Ignored,
        };
    }
}
