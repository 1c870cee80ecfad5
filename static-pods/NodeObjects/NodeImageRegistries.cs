using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>A node's image registry settings. For the same registry host, its NodePool's entry overrides the cluster's. Pure.</summary>
/// <param name="Cluster">ControlPlane.spec.registries.</param>
/// <param name="Pool">ControlPlaneNode.spec.poolRegistries.</param>
public sealed record NodeImageRegistries(IReadOnlyList<RegistrySpec> Cluster, string? Pool)
{
    /// <summary>The node's effective registries as JSON, which agents store and rollouts compare.</summary>
    public string Text => JsonSerializer.Serialize(Merge(), ApiJson.Default.IReadOnlyListRegistrySpec);

    /// <summary>The pool's registries. A malformed value counts as none; the operator corrects it.</summary>
    public IReadOnlyList<RegistrySpec> OfPool => JsonRecordReader.TryRead(Pool, ApiJson.Default.IReadOnlyListRegistrySpec) ?? [];

    /// <summary>The node's effective registries.</summary>
    public IReadOnlyList<RegistrySpec> Merge()
    {
        var pool = OfPool;
        return [.. Cluster.ExceptBy(pool.Select(registry => registry.Host), registry => registry.Host, StringComparer.Ordinal), .. pool];
    }

    /// <summary>Restores a node's registry settings from the JSON that <see cref="Text"/> produced.</summary>
    public static NodeImageRegistries Read(string text) => new([], text);

    /// <summary>Serializes a pool's registries for ControlPlaneNode.spec.poolRegistries; null for none.</summary>
    public static string? Write(IReadOnlyList<RegistrySpec> pool) =>
        pool.Count == 0 ? null : JsonSerializer.Serialize(pool, ApiJson.Default.IReadOnlyListRegistrySpec);
}
