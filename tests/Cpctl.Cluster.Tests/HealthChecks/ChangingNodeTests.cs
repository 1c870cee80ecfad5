using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Drains;
using static Cpctl.Cluster.Tests.HealthChecks.WatchedCluster;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.HealthChecks;

/// <summary>A rollout delays the report of a fault on its node, but does not hide it.</summary>
[Trait("Category", "Unit")]
public sealed class ChangingNodeTests
{
    [Theory]
    [InlineData("api", 30, "ApiServerUnreachable: the API server of cp1 (10.0.0.1:6443) can't be reached from cp2")]
    [InlineData("node", 30, "NodeNotReady: Node cp1 is not Ready")]
    [InlineData("kubelet", 40, "NodeNotReady: the kubelet of cp1 is not ready while the node is being changed: it starts no pod")]
    [InlineData("proxy", 40, "PodsUnavailable: DaemonSet kube-system/kube-proxy has 2 of 3 pods available")]
    public async Task Observe_NodeAppliesARevision_ReportsALastingFault(string fault, int seconds, string expected)
    {
        var cluster = new WatchedCluster();
        cluster.Nodes[0].Spec.TargetRevision = 2;
        switch (fault)
        {
            case "api":
                cluster.Nodes[0].Status!.Components = [new() { Name = ComponentNames.ApiServer }];
                cluster.Nodes[1].Status!.UnreachableApiServers = [new() { Endpoint = "10.0.0.1:6443", Problem = "Connection refused" }];
                break;
            case "node":
                cluster.KubeNodes[0].Status!.Conditions = [Condition("Ready", "Unknown")];
                break;
            case "kubelet":
                cluster.Nodes[0].Status!.Components = [new() { Name = ComponentNames.Kubelet, Message = "it starts no pod" }];
                break;
            default:
                cluster.PutPod("kube-proxy", "cp1", Waiting("CrashLoopBackOff"));
                break;
        }

        await cluster.ReportsAfterAsync(seconds, expected);
    }

    /// <summary>Most of the pods do not exist here, which shows only if all are listed.</summary>
    [Theory]
    [InlineData(199, "has 199 of 200 pods available: its pod on w1 is not ready")]
    [InlineData(198, "has 3 of 200 pods available: its pods are not created")]
    public async Task Observe_ProxyFailsOnADrainedNodeOfMany_ListsAllPodsOnlyIfMoreAreUnavailable(int available, string expected)
    {
        var cluster = new WatchedCluster();
        cluster.AddKubeNode("w1").Metadata.Annotations = new Dictionary<string, string> { [DrainController.CordonedFor] = "a reboot" };
        cluster.PutPod("kube-proxy", "w1", Waiting("CrashLoopBackOff"));
        var proxy = cluster.Api.Get(ResourceTypes.DaemonSets, "kube-system", "kube-proxy");
        (proxy.Status.DesiredNumberScheduled, proxy.Status.NumberAvailable) = (200, available);
        cluster.Api.Put(ResourceTypes.DaemonSets, proxy);

        await cluster.WatchAsync(30);

        Assert.Contains(expected, cluster.Faults, StringComparison.Ordinal);
    }
}
