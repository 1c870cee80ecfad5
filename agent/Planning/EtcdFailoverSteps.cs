using Cpctl.Agent.Failover;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Plans the etcd failover: the API server is redirected to another etcd member before this node's etcd stops, and back once that serves
/// again. The plan depends only on the node's observed state, so a restarted agent continues an interrupted failover.
/// </summary>
internal static class EtcdFailoverSteps
{
    /// <returns>The step that redirects the API server to another etcd; null if done, or there is no API server or other voter.</returns>
    public static ApplyStep? Open(NodeObservation node) =>
        node.Failover != EtcdFailoverState.Open && node.Etcd.Backends.Count > 0 && node.HasLiveRunOf(ComponentNames.ApiServer)
            ? new ApplyStep.OpenFailover(node.Etcd.Backends)
            : null;

    /// <returns>The step that ends the redirect to another etcd; null if there is none, or a first install still needs it.</returns>
    public static ApplyStep? Close(NodeObservation node) =>
        node.Failover switch
        {
            EtcdFailoverState.Closed => null,
            EtcdFailoverState.Temporary when !MayLeaveTemporary(node) => null,
            _ => new ApplyStep.CloseFailover(),
        };

    /// <summary>
    /// Returns the step that stops redirecting the API server to another node's etcd. That is due when this node's etcd serves again, or
    /// when the node is no longer a member and must not write to the cluster.
    /// </summary>
    public static ApplyStep? CloseWhenDone(NodeObservation node) => !IsMember(node) || IsBack(node) ? Close(node) : null;

    /// <summary>
    /// Whether the API server may switch from the first install's temporary etcd to the node's own member, which must be a healthy voter.
    /// While the temporary member exists, the switch also waits for the controller manager's manifest. That saves a second: the kubelet
    /// calls the API server before it starts a pod, and the switch would stall that call.
    /// </summary>
    private static bool MayLeaveTemporary(NodeObservation node) =>
        node.Etcd.IsHealthyVoter && (node.ManifestsOf(ComponentNames.ControllerManager).Any() || node.Etcd.BootstrapMemberIsGone);

    private static bool IsMember(NodeObservation node) =>
        !node.IsLeaving
        && node.Etcd.State is not (EtcdMemberListState.NotListed or EtcdMemberListState.Invited or EtcdMemberListState.Foreign);

    /// <summary>
    /// Whether the target revision's etcd serves and is not about to be restarted on request. A first install ignores such a request, to
    /// avoid a deadlock: the restart waits for the revision's commit, and the commit waits for the API server to use this etcd.
    /// </summary>
    private static bool IsBack(NodeObservation node) =>
        node.Target.Pod(ComponentNames.Etcd) is { } pod
        && node.Etcd is { Health.IsHealthy: true, State: not EtcdMemberListState.Learner }
        && node.IsWritten(pod)
        && node.RunOf(pod) is not null
        && !node.OldManifestsOf(pod).Any()
        && node.StoppingRunOf(ComponentNames.Etcd) is null
        && !EtcdTemporaryQuotaSteps.IsDue(node)
        && (node.RestartNext != ComponentNames.Etcd || node.IsFirstInstall);
}
