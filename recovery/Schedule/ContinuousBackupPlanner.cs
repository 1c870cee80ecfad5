using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Continuous;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Schedule;

/// <summary>Decides which node writes the continuous backup, and when that backup needs a new bundle (full backup). Pure.</summary>
internal static class ContinuousBackupPlanner
{
    /// <summary>
    /// The minimum interval between the full backups that the continuous backup's writer requests. The writer needs some seconds to notice
    /// a new one and withdraw its request.
    /// </summary>
    private static readonly TimeSpan Spacing = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Chooses the node that writes the continuous backup. The current writer stays while its agent is alive, supports the feature and has
    /// disk space. A failed etcd member or destination is no reason to move: the writer can read from any member, and its local buffer may
    /// hold unsent changes that etcd has compacted. A writer that shuts down is replaced at once, unless it holds unsent changes.
    /// </summary>
    /// <returns>Null if continuous backup is off, or no node has been able to write it yet.</returns>
    public static BackupSegmentWriterStatus? Writer(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        BackupHistory history,
        DateTimeOffset now
    )
    {
        if (controlPlane.Spec.Backup?.Continuous is null || PauseAnnotation.IsBackupPaused(controlPlane))
            return null;

        var present = controlPlane.Status?.Backup?.Writer;
        var full = controlPlane.Status?.ContinuousBackup is { DiskFull: true } state ? state.Node : null;
        var isSpooling = controlPlane.Status?.ContinuousBackup?.Destinations.Any(destination => destination.Message is not null) == true;
        var reporting = nodes
            .Where(node => !AgentPhases.IsShuttingDown(node.Status?.Phase) || (isSpooling && node.Metadata.Name == present?.Node))
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .Where(node => node.Metadata.Name != full && !AgentCapabilities.LacksContinuousBackup(node))
            .Where(node => !AgentLiveness.IsLate(node, now) && node.Spec.Leave != true && node.Metadata.DeletionTimestamp is null)
            .ToList();
        if (reporting.Exists(node => node.Metadata.Name == present?.Node))
            return present;

        // Choose another writer, but keep the Since timestamp, or repeated changes of writer would keep postponing the staleness report.
        return BackupNodeChooser.Choose(reporting, controlPlane.Status?.Etcd, history, now) is { } chosen
            ? new BackupSegmentWriterStatus { Node = chosen, Since = present?.Since ?? Rfc3339.WholeSecond(now) }
            : present;
    }

    /// <summary>
    /// When to create the full backup that the continuous backup requested; null if it requested none, or a backup is running.
    /// </summary>
    public static DateTimeOffset? BundleDueAt(ControlPlane controlPlane, BackupHistory history, DateTimeOffset now)
    {
        if (
            controlPlane.Status is not { Backup.Writer.Node: { } writer, ContinuousBackup: { } state }
            || state.Node != writer
            || state.Destinations.All(destination => destination.NeedsBundle is null)
            || (history.UnderWay ?? history.Waiting) is not null
        )
        {
            return null;
        }

        return history.Newest is not { } newest ? now
            : BackupHistory.Began(newest) is var began && history.Incomplete > 0 ? began + BackupDueRule.Pause(history.Incomplete)
            : newest.Status?.Node == writer ? (newest.Status.CompletedAt ?? began) + Spacing
            : (newest.Status?.CompletedAt ?? began) + (Spacing / 6);
    }
}
