using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Planning;

/// <summary>Restarts this node's etcd with the temporary quota of <c>cpctl etcd make-room</c>, and later without it.</summary>
internal static class EtcdTemporaryQuotaSteps
{
    /// <summary>
    /// Whether etcd must restart now to change its quota. A rollout or a requested restart goes first, unless a full database blocks it.
    /// </summary>
    public static bool IsDue(NodeObservation node) =>
        node is { Etcd.RestartWithRoom: not null, IsLeaving: false }
        && (node.Etcd.IsFull || node is { IsCommitted: true, RestartNext: null })
        && EtcdSteps.OwnerOf(node) is not null;

    public static ApplyStep? Next(NodeObservation node)
    {
        if (!IsDue(node))
            return null;

        var owner = EtcdSteps.OwnerOf(node);
        var container = node.Pods.First(run => run.PodName == owner && run.IsRunning).ContainerId;

        // Override the quorum check, which refuses during any etcd alarm. RestartWithRoom is set only if the quorum can spare the member.
        return EtcdSteps.BeforeStop(node with { Etcd = node.Etcd with { Gate = GateDecision.Allow("its quota changes") } })
            ?? new ApplyStep.Restart(ComponentNames.Etcd, container) { Drains = node.Etcd.ServesAlone, Room = node.Etcd.RestartWithRoom };
    }
}
