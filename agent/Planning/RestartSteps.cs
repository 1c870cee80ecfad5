using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Restarts components at a user's request, one at a time and only when the node is otherwise in the desired state. The agent stops the
/// container, and the kubelet starts it again. etcd stops only if the quorum can spare it, and after etcd's leadership has moved away.
/// </summary>
internal static class RestartSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        if (node.RestartNext is not { } component)
            return null;
        if (node.ImageMissingForRestart is { } image)
            return ApplyStepPlanner.Pulling(node, image, component);

        var restart = new ApplyStep.Restart(component, node.Target.Pod(component) is { } pod ? node.RunOf(pod)?.ContainerId : null);
        return component == ComponentNames.Etcd ? EtcdSteps.BeforeStop(node) ?? restart with { Drains = node.Etcd.ServesAlone } : restart;
    }
}
