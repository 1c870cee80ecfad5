using System.Text.Json.Nodes;

namespace Cpctl.StaticPods.Rendering;

/// <summary>What pods of the control plane ask for: one that asks for nothing gets next to no processor once others want it.</summary>
internal static class PodResources
{
    /// <summary>
    /// Of an etcd that serves the cluster, for a while or for good. More than the other components ask for: a leader that has to wait for
    /// the processor behind its node's API servers misses heartbeats and loses its office. OpenShift's etcd asks for as much.
    /// </summary>
    public const string EtcdCpu = "300m";

    /// <inheritdoc cref="EtcdCpu"/>
    public const string EtcdMemory = "100Mi";

    /// <summary>
    /// The value of the class system-node-critical. The kubelet does not resolve a static pod's class, and without the number it stops the
    /// pod first at a shutdown. The API server accepts the mirror pod only if number and class agree.
    /// </summary>
    public const int Priority = 2000001000;

    /// <param name="cpu">A quantity, as in 100m.</param>
    /// <param name="memory">A quantity, as in 100Mi.</param>
    public static JsonObject Requests(string cpu, string memory) =>
        new()
        {
            ["requests"] = new JsonObject { ["cpu"] = cpu, ["memory"] = memory },
        };
}
