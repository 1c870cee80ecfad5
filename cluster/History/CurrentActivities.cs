using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.History;

/// <summary>Derives the running operations from the cluster's objects. Failed ones are returned too, marked as failed. Pure.</summary>
internal static class CurrentActivities
{
    public static IEnumerable<HistoryEntry> Of(ControlPlane cluster)
    {
        var status = cluster.Status ?? new();
        if (status.Rotation is { CompletedAt: null } rotation)
        {
            yield return new($"rotation/{rotation.Id}", OperationHistoryKinds.Rotation, $"rotation of {rotation.Name}", null)
            {
                Step = rotation.Step,
            };
        }

        if (status.Updates?.Target is { FinishedAt: null } target)
            yield return Update(target.Name);
        foreach (var release in status.Updates?.Failed ?? [])
        {
            yield return Update(release.Name) with
            {
                Failed = true,
            };
        }

        foreach (
            var line in status.Rollouts?.Where(line => line.Phase is BatchRolloutSummary.RollingOut or BatchRolloutSummary.Failed) ?? []
        )
        {
            yield return new(line.Name, OperationHistoryKinds.Rollout, $"rollout to {line.Name}", null)
            {
                Failed = line.Phase == BatchRolloutSummary.Failed,
            };
        }

        // Add the operation that holds the permission to disrupt a node. Rollouts, reboots and removals come from ControlPlaneNodes.
        if (status.Gate?.Holder is { Operation: not (DisruptionKinds.Rollout or DisruptionKinds.Reboot or DisruptionKinds.Removal) } holder)
            yield return new($"gate/{holder.Node}/{holder.Operation}", OperationHistoryKinds.Maintenance, holder.Reason, holder.Node);
    }

    public static IEnumerable<HistoryEntry> Of(ControlPlaneNode node)
    {
        var (name, spec) = (node.Metadata.Name, node.Spec);
        if (spec is { Role: NodeRoles.ControlPlane, TargetRevision: > 0 and var target } && target != node.Status?.CurrentRevision)
        {
            yield return new($"revision/{target}", OperationHistoryKinds.Rollout, $"revision {target}", name)
            {
                Revision = target,
                Failed = node.Status?.FailedRevision == target,
            };
        }

        // Workers share one entry per pool, so that a thousand of them do not push everything else out of the history.
        var whose =
            spec.Role == NodeRoles.ControlPlane ? name
            : spec.Pool is null ? "workers"
            : $"pool {spec.Pool}";
        if (spec.Drain?.Reason == NodeDrain.ForUpdates)
        {
            yield return new($"system/{whose}", OperationHistoryKinds.Update, $"system update of {whose}", name)
            {
                Failed = node.Status?.Machine?.Updates?.Failure is not null,
            };
        }
        else if (spec.Reboot is { } reboot && (spec.Drain is not null || reboot.SkipDrain == true))
        {
            yield return new($"reboot/{whose}", OperationHistoryKinds.Reboot, $"reboot of {whose}", name);
        }

        var change = spec switch
        {
            { DesiredRole: NodeRoles.ControlPlane } => "promotion",
            { DesiredRole: NodeRoles.Worker, Role: NodeRoles.ControlPlane } => "demotion",
            { ReplacedBy: not null } => "replacement",
            { Leave: true, Role: NodeRoles.ControlPlane } => "removal",
            _ => null,
        };
        if (change is not null)
            yield return new($"{change}/{name}", OperationHistoryKinds.Replacement, $"{change} of {name}", name);
    }

    private static HistoryEntry Update(string release) =>
        new($"update/{release}", OperationHistoryKinds.Update, $"update to {release}", null);
}
