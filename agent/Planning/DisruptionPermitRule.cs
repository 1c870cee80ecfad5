using System.Globalization;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Decides when the agent must confirm its grant, the cluster-wide permission for one control-plane node to be down. No grant is needed for
/// a node's first revision, a shutdown or the node's own repairs. Pure.
/// </summary>
internal static class DisruptionPermitRule
{
    /// <summary>
    /// The permission to disrupt the node that the agent needs to begin or retry the spec's revision; null if it needs none.
    /// </summary>
    public static RequiredDisruptionPermit? ToBegin(AgentState state, ControlPlaneNodeSpec spec) =>
        state is { LastGood: not null, IsLeaving: false }
        && spec is { TargetRevision: > 0, Leave: not true }
        && (state with { Desired = spec.TargetRevision, Retry = spec.Retry }).Effective is { } next
        && next != state.Effective
        && next != state.LastGood
            ? Rollout(next, stopsEtcd: false)
            : null;

    /// <summary>The permission to disrupt the node that the agent needs to execute a step; null if it needs none.</summary>
    public static RequiredDisruptionPermit? ToExecute(ApplyStep step, NodeObservation node, RestartProgress? restart)
    {
        if (node is not { IsShuttingDown: false, IsLeaving: false, LastGood: not null })
            return null;

        var leadsToStop =
            node.Etcd.IsHealthyVoter
            && step switch
            {
                ApplyStep.MoveLeadership or ApplyStep.OpenFailover => true,
                ApplyStep.RemoveManifest(var pod) => pod == EtcdSteps.OwnerOf(node),
                _ => false,
            };
        if (EtcdTemporaryQuotaSteps.IsDue(node) && (leadsToStop || step is ApplyStep.Restart))
            return new(DisruptionKinds.QuotaChange, ComponentNames.Etcd, StopsEtcd: true);
        if (!node.IsCommitted)
            return leadsToStop ? Rollout(node.Target.Number, stopsEtcd: true) : null;
        if (leadsToStop && EtcdSteps.IsReturning(node))
            return Fallback(node);

        return restart?.Next is { } component && (step is ApplyStep.Restart || (leadsToStop && component == ComponentNames.Etcd))
            ? new(DisruptionKinds.Restart, restart.Id, component == ComponentNames.Etcd)
            : null;
    }

    /// <summary>
    /// The step to take when a component's restart is refused: end any redirect of the API server to another node's etcd, then wait.
    /// </summary>
    public static ApplyStep Refused(NodeObservation node, RequiredDisruptionPermit grant, string objection)
    {
        var component = grant.StopsEtcd ? ComponentNames.Etcd : node.RestartNext;
        return EtcdFailoverSteps.Close(node) ?? WaitTimerKeys.ForOthers($"{component} can't be restarted now: {objection}", component);
    }

    private static RequiredDisruptionPermit Fallback(NodeObservation node)
    {
        var grant = Rollout(node.Target.Number, stopsEtcd: true) with { IsFallback = true };
        return node.IsFallenBack ? grant : grant with { Id = grant.Id + DisruptionRequest.Again };
    }

    private static RequiredDisruptionPermit Rollout(long revision, bool stopsEtcd) =>
        new(DisruptionKinds.Rollout, revision.ToString(CultureInfo.InvariantCulture), stopsEtcd);
}

/// <summary>The cluster-wide permission to disrupt this node that an operation needs.</summary>
/// <param name="Operation">One of <see cref="DisruptionKinds"/>.</param>
/// <param name="Id">The id of the revision, request or machine configuration that the operation applies.</param>
/// <param name="StopsEtcd">Whether the next step may stop the node's etcd member.</param>
internal sealed record RequiredDisruptionPermit(string Operation, string Id, bool StopsEtcd)
{
    /// <summary>A fallback goes on if etcd can't store its grant, because the failed revision may be the cause.</summary>
    public bool IsFallback { get; init; }
}
