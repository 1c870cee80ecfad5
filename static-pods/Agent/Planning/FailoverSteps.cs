using Cpctl.StaticPods.Agent.Failover;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Agent.Planning;

/// <summary>
/// Before this node's etcd goes down on purpose, its API server is led to another member; when the node's own serves again, back. Decided
/// from what is seen alone: whatever interrupts an agent, the next one opens or closes the failover as the state of etcd wants it.
/// </summary>
internal static class FailoverSteps
{
    /// <returns>Null when the failover is open, or there is nobody to lead or to lead to.</returns>
    public static ApplyStep? Open(NodeObservation node) =>
        node.Failover != EtcdFailoverState.Open && node.Etcd.Backends.Count > 0 && node.HasLiveRunOf(ComponentNames.ApiServer)
            ? new ApplyStep.OpenFailover(node.Etcd.Backends)
            : null;

    /// <summary>
    /// A node that joins starts its API server while its learner catches up. Port 6443 leads to it only when the member has a vote. The
    /// first node has the temporary etcd for that.
    /// </summary>
    public static ApplyStep? OpenForLearner(NodeObservation node) =>
        node is { LastGood: null, HasBootstrapData: false, Failover: EtcdFailoverState.Closed or EtcdFailoverState.Left }
        && node.Etcd is { State: MemberState.Learner, Backends.Count: > 0 }
        && node.HasLiveRunOf(ComponentNames.Etcd)
        && EtcdReturn.Problem(node) is null
            ? new ApplyStep.OpenFailover(node.Etcd.Backends)
            : null;

    /// <returns>Null when it is closed already, or is a first install's and has to stay.</returns>
    public static ApplyStep? Close(NodeObservation node) =>
        node.Failover switch
        {
            EtcdFailoverState.Closed => null,
            EtcdFailoverState.Temporary when !MayLeaveTemporary(node) => null,
            _ => new ApplyStep.CloseFailover(),
        };

    /// <summary>
    /// Closes it when this node's etcd is as wanted, or the node is no member any more: then it must not write through others.
    /// </summary>
    public static ApplyStep? CloseWhenDone(NodeObservation node) => !IsMember(node) || IsBack(node) ? Close(node) : null;

    /// <summary>
    /// Not before the node's own member has a vote: nobody else has the data. And right after the controller manager got its manifest:
    /// the kubelet asks the API server before it starts a pod, and would wait a second while that connects again. A temporary member that
    /// has left is nothing to wait in.
    /// </summary>
    private static bool MayLeaveTemporary(NodeObservation node) =>
        node.Etcd.IsHealthyVoter && (node.ManifestsOf(ComponentNames.ControllerManager).Any() || node.Etcd.BootstrapMemberIsGone);

    private static bool IsMember(NodeObservation node) =>
        !node.IsLeaving && node.Etcd.State is not (MemberState.NotListed or MemberState.Invited or MemberState.Foreign);

    /// <summary>
    /// A restart of etcd that a person asked for is still to come, but not before the commit, and so not before a first install's redirect
    /// is gone.
    /// </summary>
    private static bool IsBack(NodeObservation node) =>
        node.Target.Pod(ComponentNames.Etcd) is { } pod
        && node.Etcd is { Health.IsHealthy: true, State: not MemberState.Learner }
        && node.IsWritten(pod)
        && node.RunOf(pod) is not null
        && !node.OldManifestsOf(pod).Any()
        && node.StoppingRunOf(ComponentNames.Etcd) is null
        && (node.RestartNext != ComponentNames.Etcd || node.Failover == EtcdFailoverState.Temporary);
}
