using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Machines.Pools;

/// <summary>Lists a node's registry settings, each with the object that set it. Pure.</summary>
internal static class RegistrySettingOrigins
{
    /// <param name="cluster">ControlPlane.spec.registries.</param>
    /// <param name="node">The node's spec. Its copy of the pool's registries is listed, even if the pool has changed since.</param>
    public static IReadOnlyList<RegistrySettingOrigin> Of(IReadOnlyList<RegistrySpec> cluster, ControlPlaneNodeSpec node)
    {
        var registries = new NodeImageRegistries(cluster, node.PoolRegistries);
        var ofPool = registries.OfPool.Select(registry => registry.Host).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. registries
                .Merge()
                .OrderBy(registry => registry.Host, StringComparer.Ordinal)
                .Select(registry => new RegistrySettingOrigin(
                    registry,
                    ofPool.Contains(registry.Host) ? KubeletSettingOrigins.PoolOf(node) : KubeletSettingOrigins.Cluster
                )),
        ];
    }
}

/// <param name="Registry">Its settings.</param>
/// <param name="From">The object that sets them.</param>
public sealed record RegistrySettingOrigin(RegistrySpec Registry, string From);
