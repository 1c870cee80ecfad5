using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Fills in what the configuration of a new cluster leaves to the first node: its own address for the endpoint, if there is no virtual one,
/// the image that this program came in, what <see cref="KubeProxyDefault"/> says, and the <see cref="ProxyEnvironment"/>.
/// </summary>
public sealed class ConfigCompletion(ICri cri)
{
    /// <summary>False to leave the image empty where there is none.</summary>
    public bool RequiresImage { get; init; } = true;

    /// <summary>Variables of the environment that a cluster is installed from; there are none where it exists already.</summary>
    public Func<string, string?> Environment { get; init; } = _ => null;

    public async Task<ControlPlane> CompleteAsync(ControlPlane given, NodeNaming node, CancellationToken cancellationToken)
    {
        var spec = KubeProxyDefault.OfNewCluster(given.Spec) with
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

    // Null when the runtime does not answer and this is no release: preflight reports that together with whatever else is wrong, and
    // nothing goes on.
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
