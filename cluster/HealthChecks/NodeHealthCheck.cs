using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>Finds Nodes with bad conditions, kubelets that fail while cpctl changes their node, and workers without a heartbeat.</summary>
internal static class NodeHealthCheck
{
    public const string NetworkRemedy = "check the network plugin on this node";

    /// <summary>How long a Node's bad condition must last before it is reported. That is longer than a kubelet's restart.</summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(20);

    /// <summary>How long a kubelet may take to restart with new settings and start its test pod.</summary>
    private static readonly TimeSpan KubeletTrial = TimeSpan.FromSeconds(40);

    /// <summary>How long a new Node may take to fetch and start its network plugin.</summary>
    private static readonly TimeSpan NetworkStart = TimeSpan.FromMinutes(5);

    public static IEnumerable<TimedFinding> Of(ObservedCluster cluster)
    {
        var controlPlane = cluster.Serving.Select(node => cluster.Find(node.Metadata.Name)).OfType<KubeNode>();
        return
        [
            .. controlPlane.Select(node => Of(node, ConditionReasons.NodeNotReady, cluster)).OfType<TimedFinding>(),
            .. ChangedKubelets(cluster),
            .. SilentWorkers(cluster),
            .. cluster.Workers.Select(node => Of(node, ConditionReasons.WorkersNotReady, cluster)).OfType<TimedFinding>(),
        ];
    }

    /// <summary>Finds workers without a heartbeat. This is reported instead of the Node's NotReady, which comes later.</summary>
    private static IEnumerable<TimedFinding> SilentWorkers(ObservedCluster cluster) =>
        from name in cluster.Workers.Select(node => node.Metadata.Name!).Intersect(cluster.SilentWorkers, StringComparer.Ordinal)
        let otherwise = cluster.HasNotReturned(cluster.Find(name)!)
            ? $"cpctl drained it for a change; if it is lost, run `cpctl node remove {name}`"
            : $"if it is off on purpose, run `kubectl cordon {name}`"
        select new TimedFinding(
            $"node/{name}",
            ConditionReasons.WorkersSilent,
            $"the agent of worker {name} does not report (start the machine, or run `cpctl machine repair` on it; {otherwise})",
            TimeSpan.Zero
        );

    /// <summary>Finds kubelets that fail while cpctl changes their node. A misconfigured Node can be Ready but start no pods.</summary>
    private static IEnumerable<TimedFinding> ChangedKubelets(ObservedCluster cluster) =>
        from node in cluster.Serving
        let name = node.Metadata.Name
        where cluster.IsChanging(name)
        from kubelet in node.Status!.Components
        where kubelet is { Name: ComponentNames.Kubelet, Ready: false }
        select new TimedFinding(
            $"node/{name}",
            ConditionReasons.NodeNotReady,
            $"the kubelet of {name} is not ready while the node is being changed: {TimedFinding.Quote(null, kubelet.Message)} "
                + "(see `cpctl rollout status`, and correct spec.kubelet if it is the cause)",
            KubeletTrial
        );

    /// <summary>Reports a Node's bad condition. Pressure on a Ready Node is only a warning: evictions usually relieve it.</summary>
    private static TimedFinding? Of(KubeNode node, string reason, ObservedCluster cluster)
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
            : new TimedFinding(
                $"node/{name}",
                reason,
                $"Node {name} {(condition.Type == "Ready" ? "is not Ready" : $"has the condition {condition.Type}")}: "
                    + $"{TimedFinding.Quote(condition.Reason, condition.Message)} ({Remedy(node, condition)})",
                ReportAfter + cluster.GraceOf(name),
                node.IsReady() && condition.Type != "NetworkUnavailable" ? Severity.Warning : Severity.Error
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
