using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Outcomes;

/// <summary>Finds Nodes whose own conditions keep pods away. Pure.</summary>
internal static class NodeCheck
{
    public const string NetworkRemedy = "check the network plugin on this node";

    /// <summary>How long a Node's bad condition must last before it is reported. That is longer than a kubelet's restart.</summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(20);

    /// <summary>How long a new Node may take to fetch and start its network plugin.</summary>
    private static readonly TimeSpan NetworkStart = TimeSpan.FromMinutes(5);

    public static IEnumerable<Finding> Of(ObservedCluster cluster)
    {
        var controlPlane = cluster.Settled.Select(node => cluster.Find(node.Metadata.Name)).OfType<KubeNode>();
        return
        [
            .. controlPlane.Select(node => Of(node, ConditionReasons.NodeNotReady, cluster)).OfType<Finding>(),
            .. cluster.Workers.Select(node => Of(node, ConditionReasons.WorkersNotReady, cluster)).OfType<Finding>(),
        ];
    }

    private static Finding? Of(KubeNode node, string reason, ObservedCluster cluster)
    {
        var name = node.Metadata.Name;
        var awaitsNetwork = cluster.HasNoNetworkPlugin || cluster.Now - node.Metadata.CreationTimestamp < NetworkStart;
        var condition = node.Status?.Conditions.FirstOrDefault(one =>
            one switch
            {
                { Type: "Ready", Status: not ConditionStatus.True } => !(awaitsNetwork && node.LacksNetworkPlugin()),
                { Type: "NetworkUnavailable", Status: ConditionStatus.True } => !awaitsNetwork,
                { Type: "MemoryPressure" or "DiskPressure" or "PIDPressure", Status: ConditionStatus.True } => true,
                _ => false,
            }
        );
        return condition is null
            ? null
            : new Finding(
                $"node/{name}",
                reason,
                $"Node {name} {(condition.Type == "Ready" ? "is not Ready" : $"has the condition {condition.Type}")}: "
                    + $"{Finding.Quote(condition.Reason, condition.Message)} ({Remedy(node, condition)})",
                ReportAfter
            );
    }

    private static string Remedy(KubeNode node, Condition condition) =>
        condition.Type switch
        {
            "MemoryPressure" => "free memory there; the kubelet evicts pods meanwhile",
            "DiskPressure" => "free disk space there; the kubelet evicts pods meanwhile",
            "PIDPressure" => "end processes there; the kubelet evicts pods meanwhile",
            _ when condition.Type != "Ready" || node.LacksNetworkPlugin() => NetworkRemedy,
            _ when condition.Status == ConditionStatus.Unknown => "check that the machine is up and that its kubelet reaches the API",
            _ => "check `journalctl -u kubelet` and the container runtime there",
        };
}
