using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Runs the checks of a <see cref="ClusterHealthRule"/> periodically, in the leading operator. The caller runs the caches.
/// </summary>
public sealed class ClusterHealthMonitor(ClusterHealthRule rule, ClusterHealthCaches caches, TimeProvider time) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "outcome-checks",
            Reads:
            [
                "ControlPlane",
                "ControlPlaneNode",
                "Node",
                "Lease",
                "DaemonSet",
                "Deployment",
                "Pod",
                "Event",
                "NetworkPolicy",
                "Service",
                "ClusterRole",
                "ClusterRoleBinding",
            ],
            Writes: []
        );

    public string Name => Declaration.Name;

    public Task RunAsync(CancellationToken cancellationToken)
    {
        rule.BeginTerm();
        return new PeriodicLoop(Name, time).RunAsync(CheckAsync, Interval, cancellationToken);
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        await caches.ControlPlanes.WaitForSyncAsync(cancellationToken);
        await caches.Nodes.WaitForSyncAsync(cancellationToken);
        await caches.KubeNodes.WaitForSyncAsync(cancellationToken);
        if (caches.ControlPlanes.Get(null, ControlPlane.OnlyName) is { } controlPlane)
            await rule.ObserveAsync(controlPlane, caches.Nodes.List(), caches.KubeNodes.List(), cancellationToken);
    }
}

public sealed record ClusterHealthCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes
);
