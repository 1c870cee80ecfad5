using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.NodePools;

/// <summary>
/// Which kubelet the nodes of a pool get. One from an image follows the API servers: while any of them has yet to reach spec.version, nodes
/// keep what they have. Pure.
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

    /// <summary>The version of the package kubelet: that of the oldest API server. Null when the pool's nodes get none.</summary>
    public static ReleaseVersion? Package(KubeletSpec? pool, ControlPlane cluster) =>
        Of(pool, cluster.Spec) is { Type: KubeletSourceSpec.PackageType }
            ? new[] { cluster.Status?.Version, cluster.Spec.Version }.Select(ReleaseVersion.TryParse).Min()
            : null;

    /// <summary>Why no version of the package can be chosen now, as a clause; null when one can, or none is needed.</summary>
    public static string? PackageDelay(KubeletSpec? pool, ControlPlane cluster) =>
        Package(pool, cluster) is not null && cluster.Status?.Version is null ? "the version of the API servers is not known yet" : null;

    /// <summary>Why the pool's nodes keep for now what they have, as a clause; null when they need not.</summary>
    /// <param name="pool">NodePool.spec.kubelet; null for nodes without a pool.</param>
    /// <param name="cluster">The ControlPlane's.</param>
    /// <param name="servers">The version that every API server runs; null while nobody knows.</param>
    public static string? Delay(KubeletSpec? pool, ControlPlaneSpec cluster, string? servers) =>
        Of(pool, cluster) is { IsImage: true } && servers != cluster.Version
            ? $"kubelets change when every API server runs {cluster.Version}"
            : null;
}
