using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Moves a node's work to other nodes before the machine shuts down. The operator stops first, so that another node's operator removes this
/// API server from the kubernetes Service. Then the API server drains, while its etcd still works. Last, the virtual IP and etcd's
/// leadership move. The kubelet is shutting down too, so it restarts no stopped container. Manifests stay for the next boot.
/// </summary>
internal static class ShutdownSteps
{
    /// <summary>
    /// The grace period for in-flight requests when a container stops. It is short, as watches keep an API server up for a minute.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    private static readonly string[] InOrder =
    [
        ComponentNames.Operator,
        ComponentNames.ControllerManager,
        ComponentNames.Scheduler,
        ComponentNames.ApiServer,
    ];

    public static ApplyStep Next(NodeObservation node)
    {
        // Let the machine shut down at once if no other healthy etcd voter could take over this node's work.
        if (node.Etcd.Backends.Count == 0)
            return new ApplyStep.ShutDown();

        foreach (var component in InOrder)
        {
            if (node.LiveRunsOf(component).FirstOrDefault(run => run.IsRunning) is { ContainerId: { } container })
            {
                return new ApplyStep.Stop(
                    component,
                    container,
                    component == ComponentNames.ApiServer ? node.Target.ShutdownDelay + Grace : Grace
                );
            }
        }

        return node.HoldsVirtualAddress ? WaitTimerKeys.ForOthers("the virtual address has not moved yet")
            : node.Etcd.IsLeader ? new ApplyStep.MoveLeadership()
            : new ApplyStep.ShutDown();
    }
}
