using System.Text.Json.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Kubelet settings that a node needs because it is a container on a machine without CAP_SYS_RESOURCE.</summary>
public static class KubeletSettings
{
    /// <summary>The pods' resolver file. The container engine's DNS server is on loopback, so CoreDNS would forward to itself.</summary>
    public const string ResolvConf = "/etc/resolv.pods.conf";

    /// <summary>The first Kubernetes minor whose kubelet has the field failCgroupV1.</summary>
    private const int FailsOnControlGroupsV1 = 31;

    public static JsonObject For(string kubernetesVersion)
    {
        var settings = new JsonObject
        {
            ["oomScoreAdj"] = 0,
            ["failSwapOn"] = false,
            // The mirror pod of a static pod that started before its node was registered waits for the next sync: a minute by default.
            ["syncFrequency"] = "10s",
            ["resolvConf"] = ResolvConf,
            // Ordinary pods run on the control plane's nodes too: there may be no others.
            ["registerWithTaints"] = new JsonArray(),
            ["imageGCHighThresholdPercent"] = 100,
            ["evictionHard"] = new JsonObject
            {
                ["nodefs.available"] = "0%",
                ["imagefs.available"] = "0%",
                ["memory.available"] = "100Mi",
            },
        };
        if (int.Parse(kubernetesVersion.Split('.')[1]) >= FailsOnControlGroupsV1)
            settings["failCgroupV1"] = false;
        return settings;
    }
}
