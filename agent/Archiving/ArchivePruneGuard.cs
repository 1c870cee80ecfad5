using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.Agent.Archiving;

/// <summary>
/// Decides whether pruning a node's archive must wait. While anything is wrong, the archived data may still be needed. Pure.
/// </summary>
internal static class ArchivePruneGuard
{
    /// <summary>The age at which an agent's report counts as stale. Agents report every few seconds.</summary>
    private static readonly TimeSpan Stale = TimeSpan.FromMinutes(1);

    /// <summary>The tolerated skew between this node's clock and the operator's, including the interval between status renewals.</summary>
    private static readonly TimeSpan ClockDifference = TimeSpan.FromMinutes(5);

    /// <param name="report">The agent's latest report.</param>
    /// <param name="controlPlane">The last observed ControlPlane.</param>
    /// <param name="hasData">Whether etcd's data directory holds a member's data.</param>
    /// <param name="isRecovering">Whether a recovery or restore has begun on this node and is not finished.</param>
    /// <returns>Why pruning must wait; null when it may proceed.</returns>
    public static string? Of(NodeReport? report, ControlPlane? controlPlane, bool hasData, bool isRecovering, DateTimeOffset now)
    {
        if (report?.Node.Status is not { } status || now - report.Time > Stale)
            return "the agent has not checked the node yet";
        if (report.ApiProblem is { } problem)
            return $"the API server does not answer: {problem}";
        if (controlPlane is null)
            return "the ControlPlane is not known";
        if (controlPlane.Status?.RenewedAt is not { } renewed || (now - renewed).Duration() > ClockDifference)
            return "the age of the archive is unknown: no operator has renewed the status recently, or this node's clock is wrong";
        if (isRecovering)
            return "this node has an unfinished recovery or restore";
        if (ReplacementClusterInfo.Of(controlPlane) is not null)
            return "another cluster is taking this one over";
        if (status.Phase != AgentPhases.Ready || report.Waiting is not null || status.CurrentRevision != report.Node.Spec.TargetRevision)
            return "the node is still applying its target revision";
        if (ConditionProblem(controlPlane) is { } unrest)
            return unrest;
        return hasData ? OfEtcd(status.Etcd, report.Etcd) : "etcd's data directory contains no member data";
    }

    private static string? ConditionProblem(ControlPlane controlPlane)
    {
        foreach (
            var (type, calm) in new[]
            {
                (ConditionTypes.Progressing, ConditionStatus.False),
                (ConditionTypes.Degraded, ConditionStatus.False),
            }
        )
        {
            if (
                controlPlane.Status?.Conditions.FirstOrDefault(condition => condition.Type == type) is not { } condition
                || (condition.Status != calm && condition.Reason != ConditionReasons.WorkerFailing)
            )
            {
                return $"the condition {type} of the ControlPlane is not {calm}";
            }
        }

        return null;
    }

    private static string? OfEtcd(EtcdNodeStatus? own, EtcdClusterStatus? cluster)
    {
        if (own?.MemberId is null || cluster is null)
            return "etcd's members are not known";
        if (cluster.Members.FirstOrDefault(member => member.Id == own.MemberId) is not { IsLearner: false, Healthy: true })
            return "this node's etcd member is not a healthy voter";
        if (cluster.Members.FirstOrDefault(member => member is not { IsLearner: false, Healthy: true }) is { } other)
            return $"etcd member {other.Name} is not a healthy voter";
        if (cluster.Alarms.Count > 0)
            return "etcd has an alarm";
        if (cluster.Pending is { } pending)
            return $"a membership change of etcd is pending: {pending}";
        return cluster.Comparison?.Differing.Count > 0 ? "etcd's members differ" : null;
    }
}
