using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Plans how a node leaves the cluster. The API server stops first, while its etcd still works, so that it drains and withdraws its
/// address. The operator then removes the node's etcd member. Finally everything but the agent stops, so that the operator, controller
/// manager and scheduler of a removed node can't win a leader election.
/// </summary>
internal static class NodeLeaveSteps
{
    public static ApplyStep Next(NodeObservation node) =>
        node.Etcd.State switch
        {
            EtcdMemberListState.NotListed => Stopping(node),
            EtcdMemberListState.Unknown when !node.Etcd.HasIdentity => EtcdSteps.RemoveEarlyPod(node) ?? new ApplyStep.Left(),
            EtcdMemberListState.Unknown => WaitTimerKeys.ForOthers("no quorum of etcd answers", ComponentNames.Etcd),
            _ => StoppingApiServer(node)
                ?? WaitTimerKeys.ForOthers("the operator has not removed this node's etcd member yet", ComponentNames.Etcd),
        };

    /// <summary>
    /// Whether the leaving node's etcd member may be removed. The node's API server must have stopped first, unless no other node can take
    /// over its clients.
    /// </summary>
    public static bool IsReady(NodeObservation node) => StoppingApiServer(node) is null;

    /// <summary>Whether a quorum has confirmed that the leaving node is no member, and none of its components but the agent runs.</summary>
    public static bool HasStopped(NodeObservation node) =>
        node is { IsLeaving: true, IsShuttingDown: false, Etcd.State: EtcdMemberListState.NotListed }
        && Stopping(node) is ApplyStep.Left
        && !ComponentNames.ApplyOrder.Any(component => component != ComponentNames.Agent && node.HasLiveRunOf(component));

    private static ApplyStep? StoppingApiServer(NodeObservation node) =>
        !OthersGoOn(node) ? null
        : node.ManifestsOf(ComponentNames.ApiServer).FirstOrDefault() is { } manifest ? new ApplyStep.RemoveManifest(manifest.PodName)
        : node.HasLiveRunOf(ComponentNames.ApiServer)
            ? WaitTimerKeys.ForOthers("its API server has to drain and stop", ComponentNames.ApiServer)
        : null;

    /// <summary>
    /// Whether the other etcd members can carry on without this leaving node. If not, its member can't be removed yet, and its API server
    /// may be the last that works. Shrinking from two voters to one is allowed.
    /// </summary>
    private static bool OthersGoOn(NodeObservation node) =>
        node.Etcd.Backends.Count > 0 && (node.Etcd.Gate.IsAllowed || node.Etcd.Gate.Rule == DisruptionBlocker.NoVoterToSpare);

    private static ApplyStep Stopping(NodeObservation node) =>
        node.Manifests.FirstOrDefault(manifest => manifest.Component is not (null or ComponentNames.Agent)) is { } manifest
            ? new ApplyStep.RemoveManifest(manifest.PodName)
            : new ApplyStep.Left();
}
