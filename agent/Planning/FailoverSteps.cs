using Cpctl.Agent.Failover;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Redirects the API server to another member before this node's etcd is stopped, and back once it serves again. Decides from the
/// observation alone, so that after an interruption the next agent opens or closes the failover as needed.
/// </summary>
internal static class FailoverSteps
{
    /// <returns>Null when the failover is already open, or there is no running API server or no other healthy voter.</returns>
    public static ApplyStep? Open(NodeObservation node) =>
        node.Failover != EtcdFailoverState.Open && node.Etcd.Backends.Count > 0 && node.HasLiveRunOf(ComponentNames.ApiServer)
            ? new ApplyStep.OpenFailover(node.Etcd.Backends)
            : null;

    /// <summary>
    /// Lets a joining node start its API server while its learner catches up. Port 6443 is redirected only once the member is a voter. The
    /// first node uses the temporary etcd instead.
    /// </summary>
    public static ApplyStep? OpenForLearner(NodeObservation node) =>
        node is { LastGood: null, HasBootstrapData: false, Failover: EtcdFailoverState.Closed or EtcdFailoverState.Left }
        && node.Etcd is { State: MemberState.Learner, Backends.Count: > 0 }
        && node.HasLiveRunOf(ComponentNames.Etcd)
        && EtcdReturn.Problem(node) is null
            ? new ApplyStep.OpenFailover(node.Etcd.Backends)
            : null;

    /// <returns>Null when the failover is already closed, or a first install still needs it.</returns>
    public static ApplyStep? Close(NodeObservation node) =>
        node.Failover switch
        {
            EtcdFailoverState.Closed => null,
            EtcdFailoverState.Temporary when !MayLeaveTemporary(node) => null,
            _ => new ApplyStep.CloseFailover(),
        };

    /// <summary>
    /// Closes the failover when this node's etcd is back, or when the node is no longer a member and must not write through others.
    /// </summary>
    public static ApplyStep? CloseWhenDone(NodeObservation node) => !IsMember(node) || IsBack(node) ? Close(node) : null;

    /// <summary>
    /// Whether the API server may stop using the temporary etcd. The node's own member must be a voter, because no other has the data. Also
    /// waits for the controller manager's manifest, unless the temporary member has left: the kubelet calls the API server before it starts
    /// a pod, and would wait a second while that reconnects.
    /// </summary>
    private static bool MayLeaveTemporary(NodeObservation node) =>
        node.Etcd.IsHealthyVoter && (node.ManifestsOf(ComponentNames.ControllerManager).Any() || node.Etcd.BootstrapMemberIsGone);

    private static bool IsMember(NodeObservation node) =>
        !node.IsLeaving && node.Etcd.State is not (MemberState.NotListed or MemberState.Invited or MemberState.Foreign);

    /// <summary>
    /// Whether the target revision's etcd serves and no requested restart of it is pending. In a first install such a restart is ignored:
    /// it happens only after the commit, which needs the redirect to be gone.
    /// </summary>
    private static bool IsBack(NodeObservation node) =>
        node.Target.Pod(ComponentNames.Etcd) is { } pod
        && node.Etcd is { Health.IsHealthy: true, State: not MemberState.Learner }
        && node.IsWritten(pod)
        && node.RunOf(pod) is not null
        && !node.OldManifestsOf(pod).Any()
        && node.StoppingRunOf(ComponentNames.Etcd) is null
        && (node.RestartNext != ComponentNames.Etcd || node.IsFirstInstall);
}
