using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Machines.Pools;

/// <summary>A node's settings from its pool and from the cluster, for <c>cpctl node describe</c>.</summary>
/// <param name="Node">The node's object.</param>
/// <param name="Kubelet">Its kubelet's settings, without those that cpctl gives every kubelet.</param>
/// <param name="Registries">Its registry settings.</param>
/// <param name="Machine">Its machine's settings.</param>
/// <param name="Notes">Changes in progress and problems on the machine, one per line.</param>
public sealed record NodeDescription(
    ControlPlaneNode Node,
    IReadOnlyList<SettingOrigin> Kubelet,
    IReadOnlyList<RegistrySettingOrigin> Registries,
    IReadOnlyList<SettingOrigin> Machine,
    IReadOnlyList<string> Notes
)
{
    /// <exception cref="CpctlException">Bad input (exit code 2): there is no such node.</exception>
    public static async Task<NodeDescription> ReadAsync(IKubernetesClient api, string name, CancellationToken cancellationToken)
    {
        var node = await new NodePoolAssigner(api).NodeAsync(name, cancellationToken);
        var controlPlane = await ApiErrorTranslator.ExplainAsync(() =>
            api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
        );
        return new(
            node,
            KubeletSettingOrigins.Of(controlPlane?.Spec.Kubelet, node.Spec),
            RegistrySettingOrigins.Of(controlPlane?.Spec.Registries ?? [], node.Spec),
            MachineConfigDescriber.Settings(node.Spec),
            [.. MachineConfigDescriber.Notes(node)]
        );
    }
}
