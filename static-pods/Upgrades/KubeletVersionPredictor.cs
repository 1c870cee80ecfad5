using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Predicts the version of a node's kubelet after the API servers are upgraded.</summary>
internal static class KubeletVersionPredictor
{
    /// <param name="node">The node, whose pool settings determine the kubelet's source.</param>
    /// <param name="wanted">The spec with the requested versions.</param>
    /// <returns>A version such as v1.20.2; null if the node uses the host's own kubelet.</returns>
    public static string? Next(UpgradeNode node, ControlPlaneSpec wanted) =>
        NextImage(node, wanted) is { } image && ImageTag.Version(image) is { } version ? $"v{version}" : null;

    private static string? NextImage(UpgradeNode node, ControlPlaneSpec wanted)
    {
        if (node.Pool is null)
            return wanted.Kubelet?.Source is { IsImage: true } source ? Images.Kubelet(wanted, source) : null;
        if (PoolKubelet.Read(node.PoolSettings)?.Program?.Image is not { } given)
            return null;

        // The default kubelet image follows spec.version. An image that the pool names explicitly keeps its version.
        var isDefault = given.StartsWith($"{wanted.ImageRepository}/kubelet:", StringComparison.Ordinal);
        return isDefault ? Images.Kubelet(wanted, new KubeletSourceSpec()) : given;
    }
}
