using System.Text.Json.Nodes;

namespace Cpctl.StaticPods.Rendering;

/// <summary>Resource requests of control-plane pods. A pod without requests gets almost no CPU under contention.</summary>
public static class PodResources
{
    /// <summary>
    /// The CPU request of etcd, also of a temporary etcd pod. It exceeds the other components' requests, because an etcd leader that waits
    /// for CPU behind the API servers misses heartbeats and loses leadership. OpenShift's etcd requests the same.
    /// </summary>
    public const string EtcdCpu = "300m";

    /// <inheritdoc cref="EtcdCpu"/>
    public const string EtcdMemory = "100Mi";

    /// <summary>
    /// The numeric value of the PriorityClass system-node-critical. The kubelet does not resolve a static pod's class, and without the
    /// number it stops the pod first at a shutdown. The API server accepts the mirror pod only if number and class agree.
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
