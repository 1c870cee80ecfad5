using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.NodePools;

/// <summary>
/// Which kubelet the nodes of a pool get. One from an image or a package follows the API servers: while any of them has yet to reach
/// spec.version, nodes keep what they have. Pure.
/// </summary>
internal static class KubeletSources
{
    /// <summary>The source that applies to a pool; null when none is set.</summary>
    /// <param name="pool">NodePool.spec.kubelet; null for nodes without a pool.</param>
    /// <param name="cluster">The ControlPlane's.</param>
    public static KubeletSourceSpec? Of(KubeletSpec? pool, ControlPlaneSpec cluster) => pool?.Source ?? cluster.Kubelet?.Source;

    /// <summary>The pool's settings, with the image that its nodes take their kubelet from; null for nothing.</summary>
    /// <inheritdoc cref="Of"/>
    public static KubeletSpec? Resolve(KubeletSpec? pool, ControlPlaneSpec cluster)
    {
        var source = Of(pool, cluster) is { IsImage: true } chosen
            ? new KubeletSourceSpec { Type = chosen.Type, Image = Images.Kubelet(cluster, chosen) }
            : null;
        return source is null && pool is null ? null : (pool ?? new KubeletSpec()) with { Source = source };
    }

    /// <summary>The version of kubelets that follow the API servers.</summary>
    public static ReleaseVersion? Version(ControlPlaneSpec cluster) =>
        ReleaseVersion.TryParse(cluster.KubeletTag()?.Split('@')[0] ?? cluster.Version);

    /// <summary>Whether the pool's kubelets have <see cref="Version"/>, and not one that the machine or an image's name decides.</summary>
    /// <inheritdoc cref="Of"/>
    public static bool Follows(KubeletSpec? pool, ControlPlaneSpec cluster) =>
        Of(pool, cluster) is { IsImage: true, Image: null } or { Type: KubeletSourceSpec.PackageType };

    /// <summary>The version of the package kubelet; null when the pool's nodes get none.</summary>
    /// <inheritdoc cref="Of"/>
    public static ReleaseVersion? Package(KubeletSpec? pool, ControlPlaneSpec cluster) =>
        Of(pool, cluster) is { Type: KubeletSourceSpec.PackageType } ? Version(cluster) : null;

    /// <summary>Why the pool's nodes keep for now what they have, as a clause; null when they need not.</summary>
    /// <param name="pool">NodePool.spec.kubelet; null for nodes without a pool.</param>
    /// <param name="cluster">The ControlPlane's.</param>
    /// <param name="servers">The version that every API server runs; null while nobody knows.</param>
    public static string? Delay(KubeletSpec? pool, ControlPlaneSpec cluster, string? servers) =>
        Of(pool, cluster) is { Type: not KubeletSourceSpec.NoneType } && servers != cluster.Version
            ? $"kubelets change when every API server runs {cluster.Version}"
            : null;
}
