using Cpctl.StaticPods.Agent.Failover;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Agent.Planning;

/// <summary>
/// What does not run at all is started at once and together: there is nothing to protect, and first installs, joins and repairs are fast.
/// etcd is not here: whether it may start is a question of membership.
/// </summary>
internal static class StartingSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        foreach (var pod in node.Target.Pods)
        {
            if (IsMissing(node, pod) && MayStart(node, pod))
                return new ApplyStep.WriteManifest(pod);
        }

        return FailoverSteps.OpenForLearner(node);
    }

    private static bool IsMissing(NodeObservation node, TargetPod pod) =>
        !node.ManifestsOf(pod.Component).Any() && !node.HasLiveRunOf(pod.Component);

    private static bool MayStart(NodeObservation node, TargetPod pod) =>
        pod.Component switch
        {
            ComponentNames.Etcd => false,

            // An API server whose etcd does not answer exits, and the kubelet then lets it wait.
            ComponentNames.ApiServer => node.Failover == EtcdFailoverState.Temporary
                || node is { LastGood: null, Failover: EtcdFailoverState.Open, Etcd.Refusal: EtcdRefusal.None }
                || node.Etcd is { State: MemberState.Voter or MemberState.Unknown, Health.IsHealthy: true },

            // Its successor is a matter of handing over, not of starting.
            ComponentNames.Agent => node.SelfPodName is not null,

            // While it starts, it ends at the first write that fails, and its successor waits 15 s for the lease. Writes fail when etcd's
            // leader changes, and when the API server leaves the temporary etcd, which it does in the turn after this step.
            ComponentNames.ControllerManager when node.Failover == EtcdFailoverState.Temporary => node.Etcd
                is { IsHealthyVoter: true, BootstrapMemberLeads: false }
                && ApiServerSteps.Unready(node) is null,

            // They exit when this node's API server does not answer within some seconds.
            _ => node.Redirect is not null || IsAboutToServe(node),
        };

    /// <summary>The API server runs, and does not wait for a learner: that can take minutes.</summary>
    private static bool IsAboutToServe(NodeObservation node) =>
        (node.LastGood is not null || node.Failover == EtcdFailoverState.Temporary || node.Etcd.State == MemberState.Voter)
        && node.Target.Pod(ComponentNames.ApiServer) is { } server
        && node.RunOf(server) is not null;
}
