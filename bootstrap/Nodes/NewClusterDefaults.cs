using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// Fills in the settings of a new cluster that depend on the first node: the endpoint (the virtual IP, else the node's), the cpctl image,
/// <see cref="KubeProxyEnabledDefault"/> and <see cref="ProxyEnvironment"/>.
/// </summary>
public sealed class NewClusterDefaults(ICri cri)
{
    /// <summary>Whether to throw if no image for the agent and the operator is found. When false, the image stays unset.</summary>
    public bool RequiresImage { get; init; } = true;

    /// <summary>
    /// Reads the installing process's environment, for the proxy settings. The default finds no variable, so that a cluster that is adopted
    /// or restored does not inherit the proxy of the user's shell.
    /// </summary>
    public Func<string, string?> Environment { get; init; } = _ => null;

    public async Task<ControlPlane> CompleteAsync(ControlPlane given, NodeNaming node, CancellationToken cancellationToken)
    {
        var spec = KubeProxyEnabledDefault.OfNewCluster(given.Spec) with
        {
            ControlPlaneEndpoint = given.Spec.ControlPlaneEndpoint ?? Shared(given.Spec, node).Endpoint(ComponentPorts.ApiServer),
            Images = given.Spec.Images with { Cpctl = given.Spec.Images.Cpctl ?? await ImageAsync(cancellationToken) },
        };
        return given with
        {
            Metadata = given.Metadata with { Name = ControlPlane.OnlyName },
            Spec = ProxyEnvironment.AddTo(spec, Environment, node.Ip),
        };
    }

    private static NodeNaming Shared(ControlPlaneSpec spec, NodeNaming node) =>
        spec.VirtualAddresses is [var address, ..] ? node with { Ip = address } : node;

    // Finds the cpctl image. Returns null if the container runtime does not answer and this build has no released image; the preflight
    // checks then report the missing image with their other findings, and stop the installation.
    private async Task<string?> ImageAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await CpctlImage.FindAsync(cri, BuildInfo.Version, ReleasedImage.OfThisProgram, cancellationToken);
        }
        catch (CriException)
        {
            return ReleasedImage.OfThisProgram;
        }
        catch (CpctlException) when (!RequiresImage)
        {
            return null;
        }
    }
}
