using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent.ClusterApi;

/// <summary>Informer options for watching one object by name. The back-off is short, because a first install waits for the watch.</summary>
internal static class SingleObjectWatchOptions
{
    public static InformerOptions Named(string name) =>
        new() { FieldSelector = $"metadata.name={name}", MaxBackoff = TimeSpan.FromSeconds(1) };
}
