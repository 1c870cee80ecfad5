using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Registries;

namespace Cpctl.StaticPods.NodePools;

/// <summary>Which registries a node's container runtime has settings for, and who set them. Pure.</summary>
internal static class RegistryOrigins
{
    /// <param name="cluster">ControlPlane.spec.registries.</param>
    /// <param name="node">What was handed out to it from its pool counts, not what the pool has by now.</param>
    public static IReadOnlyList<RegistryOrigin> Of(IReadOnlyList<RegistrySpec> cluster, ControlPlaneNodeSpec node)
    {
        var registries = new NodeRegistries(cluster, node.PoolRegistries);
        var ofPool = registries.OfPool.Select(registry => registry.Host).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. registries
                .Merge()
                .OrderBy(registry => registry.Host, StringComparer.Ordinal)
                .Select(registry => new RegistryOrigin(
                    registry,
                    ofPool.Contains(registry.Host) ? KubeletOrigins.PoolOf(node) : KubeletOrigins.Cluster
                )),
        ];
    }
}

/// <summary>One registry of a node.</summary>
/// <param name="Registry">Its settings.</param>
/// <param name="From">Which object has them.</param>
public sealed record RegistryOrigin(RegistrySpec Registry, string From);
