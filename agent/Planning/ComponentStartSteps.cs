using Cpctl.Agent.Failover;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Starts all stopped or missing components together. That disrupts nothing, and makes installs, joins and repairs faster. etcd is
/// excluded, because its start depends on membership.
/// </summary>
internal static class ComponentStartSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        foreach (var pod in node.Target.Pods)
        {
            if (IsMissing(node, pod) && MayStart(node, pod))
                return new ApplyStep.WriteManifest(pod);
        }

        return null;
    }

    private static bool IsMissing(NodeObservation node, DesiredStaticPod pod) =>
        !node.ManifestsOf(pod.Component).Any() && !node.HasLiveRunOf(pod.Component);

    private static bool MayStart(NodeObservation node, DesiredStaticPod pod) =>
        pod.Component switch
        {
            ComponentNames.Etcd => false,

            // Start the API server only when an etcd can answer it. Otherwise it exits, and the kubelet backs off.
            ComponentNames.ApiServer => node.IsFirstInstall
                || node.Etcd is { State: EtcdMemberListState.Voter or EtcdMemberListState.Unknown, Health.IsHealthy: true },

            // A running agent is not started here: it is replaced side by side (see AgentUpgradeSteps).
            ComponentNames.Agent => node.SelfPodName is not null,

            // In a first install, wait until the temporary etcd is no longer leader. Writes fail while leadership and then the API server
            // move off it. A starting controller manager exits on a failed write, and after its restart waits 15 s for the lease.
            ComponentNames.ControllerManager when node.IsFirstInstall => node.Etcd is { IsHealthyVoter: true, BootstrapMemberLeads: false },

            // The other components exit when this node's API server does not answer within some seconds.
            _ => node.Redirect is not null || IsAboutToServe(node),
        };

    /// <summary>
    /// Whether the API server is running and should be ready soon. False on a joining node whose etcd member is still a learner, which can
    /// last minutes.
    /// </summary>
    private static bool IsAboutToServe(NodeObservation node) =>
        (node.LastGood is not null || node.IsFirstInstall || node.Etcd.State == EtcdMemberListState.Voter)
        && node.Target.Pod(ComponentNames.ApiServer) is { } server
        && node.RunOf(server) is not null;
}
