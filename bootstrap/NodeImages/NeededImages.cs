using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.NodeImages;

/// <summary>Lists the images that a control-plane node needs, and checks which of them this machine has.</summary>
public sealed class NeededImages(IHost host, ICri cri, NodePaths paths)
{
    /// <param name="configuration">The cluster's configuration. A missing cpctl image is determined as in bootstrap.</param>
    /// <param name="further">Additional images that the configuration does not name, such as a network plugin's.</param>
    /// <exception cref="CpctlException">Exit code 2: the image of the agent and the operator can't be determined.</exception>
    public async Task<IReadOnlyList<NeededImage>> ListAsync(
        ControlPlane configuration,
        IReadOnlyList<string> further,
        CancellationToken cancellationToken
    )
    {
        var spec = (
            await new NewClusterDefaults(cri).CompleteAsync(configuration, NodeNaming.From(null, null, host), cancellationToken)
        ).Spec;
        var cpctl = spec.Images.Cpctl
            ?? throw new CpctlException(
                ExitCode.BadInput,
                "no image for cpctl's agent and operator",
                "spec.images.cpctl is not set, the container runtime does not answer, and only a release of cpctl knows a registry",
                "Set spec.images.cpctl in the configuration, or run this as root on a machine whose containerd has the image."
            );
        IReadOnlyList<string> own = Images.All(spec, new ClusterRenderInputs(Guid.Empty, spec.ControlPlaneEndpoint ?? "", cpctl));
        if (spec.Images.Pause is { } pause)
            own = [.. own, pause];
        try
        {
            string[] sandbox = await ContainerdConfigDump.SandboxImageAsync(host, cri, paths, cancellationToken) is { } image
                ? [image]
                : [];
            var found = new List<NeededImage>();
            foreach (var name in own.Concat(sandbox).Concat(further).Distinct(StringComparer.Ordinal))
                found.Add(Of(name, await cri.TryGetImageAsync(name, cancellationToken)));
            return found;
        }
        catch (CriException)
        {
            var names = own.Concat(further).Distinct(StringComparer.Ordinal);
            return [.. names.Select(name => new NeededImage(name, ImageName.Digest(name), IsPresent: null))];
        }
    }

    private static NeededImage Of(string name, CriImage? present)
    {
        var known = present?.Digests.FirstOrDefault(digest => ImageName.Repository(digest) == ImageName.Repository(name));
        return new NeededImage(name, ImageName.Digest(name) ?? (known is null ? null : ImageName.Digest(known)), present is not null);
    }
}

/// <summary>An image without which a control-plane node does not run.</summary>
/// <param name="Name">The image reference as it appears in pod specs.</param>
/// <param name="Digest">Like sha256:5f1e…; null when neither the name nor the node's runtime tells it.</param>
/// <param name="IsPresent">Whether the node has it; null when its runtime does not answer.</param>
public sealed record NeededImage(string Name, string? Digest, bool? IsPresent);
