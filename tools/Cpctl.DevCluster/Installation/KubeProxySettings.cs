using System.Text.Json.Nodes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.DevCluster.Installation;

/// <summary>Builds spec.kubeProxy for nodes that are containers. It is off when the Kubernetes binaries lack kube-proxy.</summary>
public static class KubeProxySettings
{
    public static JsonObject For(KubernetesRelease release) =>
        release.HasKubeProxy
            ? new JsonObject
            {
                // The conntrack limit is global to the host. A container can't set it, and kube-proxy would fail to start if it tried.
                ["config"] = new JsonObject { ["conntrack"] = new JsonObject { ["maxPerCore"] = 0 } },
            }
            : new JsonObject { ["enabled"] = false };
}
