using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides which kubelet the nodes of a pool get. A kubelet from an image or a package changes only after every API server has reached
/// spec.version. Pure.
/// </summary>
public static class KubeletSourceSelector
{
    /// <summary>
    /// Where a pool's kubelet binaries come from, by the pool's spec or else the cluster's; null when neither sets a source.
    /// </summary>
    /// <param name="pool">NodePool.spec.kubelet; null for nodes without a pool.</param>
    /// <param name="cluster">The ControlPlane's spec.</param>
    public static KubeletSourceSpec? Of(KubeletSpec? pool, ControlPlaneSpec cluster) => pool?.Source ?? cluster.Kubelet?.Source;

    /// <summary>The pool's kubelet settings with the kubelet's image resolved; null if there are neither settings nor an image.</summary>
    /// <inheritdoc cref="Of"/>
    public static KubeletSpec? Resolve(KubeletSpec? pool, ControlPlaneSpec cluster)
    {
        var source = Of(pool, cluster) is { IsImage: true } chosen
            ? new KubeletSourceSpec { Type = chosen.Type, Image = Images.Kubelet(cluster, chosen) }
            : null;
        return source is null && pool is null ? null : (pool ?? new KubeletSpec()) with { Source = source };
    }

    /// <summary>The target version of the kubelets that cpctl manages: spec.version, unless an automatic update chose another.</summary>
    public static ReleaseVersion? Version(ControlPlaneSpec cluster) =>
        ReleaseVersion.TryParse(cluster.KubeletTag()?.Split('@')[0] ?? cluster.Version);

    /// <summary>
    /// Whether the pool's kubelets follow <see cref="Version"/>, instead of a version that the machine or an explicit image sets.
    /// </summary>
    /// <inheritdoc cref="Of"/>
    public static bool Follows(KubeletSpec? pool, ControlPlaneSpec cluster) =>
        Of(pool, cluster) is { IsImage: true, Image: null } or { Type: KubeletSourceSpec.PackageType };

    /// <summary>The version of the kubelet package; null when the pool's nodes get none.</summary>
    /// <inheritdoc cref="Of"/>
    public static ReleaseVersion? Package(KubeletSpec? pool, ControlPlaneSpec cluster) =>
        Of(pool, cluster) is { Type: KubeletSourceSpec.PackageType } ? Version(cluster) : null;

    /// <summary>
    /// The name of the kubelet binary that <c>cpctl apply</c> has copied to nodes of the pool (<see cref="StagedKubelet"/>). Null if no
    /// node has it, the pool gets its kubelet from a configured source, or the binary is newer than spec.version.
    /// </summary>
    public static string? Staged(KubeletSpec? pool, ControlPlane cluster, IEnumerable<ControlPlaneNode> nodes) =>
        Of(pool, cluster.Spec) is null
        && StagedKubelet.NameOn(cluster.Metadata) is { } name
        && !EffectiveSpec.IsLater(name, cluster.Spec.Version)
        && nodes.Any(node => StagedKubelet.NameOn(node.Metadata) == name)
            ? name
            : null;

    /// <summary>Why the pool's kubelets must not change yet, as a clause; null when they may.</summary>
    /// <param name="pool">NodePool.spec.kubelet; null for nodes without a pool.</param>
    /// <param name="cluster">The ControlPlane's spec.</param>
    /// <param name="servers">The version that every API server runs; null while it is unknown.</param>
    /// <param name="isStaged">Whether nodes are about to install a kubelet binary that <c>cpctl apply</c> has copied to them.</param>
    public static string? Delay(KubeletSpec? pool, ControlPlaneSpec cluster, string? servers, bool isStaged = false) =>
        (isStaged || Of(pool, cluster) is { Type: not KubeletSourceSpec.NoneType }) && servers != cluster.Version
            ? $"kubelets change when every API server runs {cluster.Version}"
            : null;
}
