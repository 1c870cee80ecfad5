using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Status;
using Cpctl.StaticPods.NodeObjects;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Schedule;

/// <summary>Assigns each EtcdBackup to one node's agent, and fails it if the agent does not run it.</summary>
internal sealed partial class BackupAssigner(IKubernetesClient client, Informer<ControlPlaneNode> nodes, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long an agent may take to start an assigned backup. It needs only seconds, unless its pod must first be replaced to mount a new
    /// destination.
    /// </summary>
    private static readonly TimeSpan TakeUpWithin = TimeSpan.FromMinutes(5);

    /// <summary>The name of the backup that no node can run yet, and the timestamp at which it began to wait.</summary>
    private (string? Name, long Since) _unplaced;

    public async Task AssignAsync(
        ControlPlane controlPlane,
        EtcdBackup backup,
        BackupHistory history,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var node = backup.Spec.Node
            ?? BackupNodeChooser.Choose(nodes.List(), controlPlane.Status?.Etcd, history, now, controlPlane.Status?.Backup?.Writer?.Node);
        if (node is null && controlPlane.Spec.Backup is not null && MayWaitForNode(backup))
            return;

        var problem =
            controlPlane.Spec.Backup is null
                ? "spec.backup of the ControlPlane is not set: it defines the destination and the recipients of backups"
            : node is null ? "no control-plane node has both an agent that reports and a healthy etcd member"
            : nodes.Get(null, node)?.Spec.Role != NodeRoles.ControlPlane ? $"{node} is not a control-plane node"
            : null;
        if (problem is not null)
        {
            await FailAsync(backup, problem, cancellationToken);
            return;
        }

        LogAssigned(logger, backup.Metadata.Name!, node!);
        var status = new JsonObject
        {
            ["phase"] = BackupPhases.Assigned,
            ["node"] = node,
            ["startedAt"] = Rfc3339.Seconds(now),
        };
        await PatchAsync(backup, status, cancellationToken);
    }

    /// <summary>Fails a backup whose agent is gone or never started it, so that another node can try.</summary>
    public async Task WatchAsync(EtcdBackup backup, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var node = nodes.Get(null, backup.Status!.Node ?? "");
        if (node is null || AgentLiveness.IsSilent(node, now))
        {
            await EndAsync(backup, $"the agent of {backup.Status.Node} no longer reports", cancellationToken);
        }
        else if (backup.Status.Phase == BackupPhases.Assigned && now - BackupHistory.Began(backup) > TakeUpWithin)
        {
            await FailAsync(
                backup,
                $"the agent of {backup.Status.Node} did not start it within {TakeUpWithin.TotalMinutes:0} minutes",
                cancellationToken
            );
        }
    }

    /// <summary>Writes corrected timestamps into an EtcdBackup's status, in place of those from a wrong clock.</summary>
    public Task CorrectAsync(EtcdBackup seen, EtcdBackupStatus corrected, CancellationToken cancellationToken)
    {
        LogCorrected(logger, seen.Metadata.Name!, seen.Status!.StartedAt, corrected.StartedAt);
        var status = new JsonObject { ["startedAt"] = Rfc3339.Seconds(corrected.StartedAt!.Value) };
        if (corrected.CompletedAt is { } completed)
            status["completedAt"] = Rfc3339.Seconds(completed);
        if (corrected.Drill?.CompletedAt is { } drilled)
            status["drill"] = new JsonObject { ["completedAt"] = Rfc3339.Seconds(drilled) };
        return PatchAsync(seen, status, cancellationToken);
    }

    /// <summary>
    /// Whether a backup that no node can run is still within its time limit for waiting. The wait covers a bootstrap, a restore or a short
    /// outage, during which no node is eligible.
    /// </summary>
    private bool MayWaitForNode(EtcdBackup backup)
    {
        if (_unplaced.Name != backup.Metadata.Name)
            _unplaced = (backup.Metadata.Name, time.GetTimestamp());
        return time.GetElapsedTime(_unplaced.Since) < TakeUpWithin;
    }

    /// <summary>
    /// Marks an abandoned backup as failed. If the backup is already stored and being test-restored, only the test restore is marked as
    /// failed.
    /// </summary>
    private Task EndAsync(EtcdBackup backup, string why, CancellationToken cancellationToken)
    {
        if (backup.Status!.Phase != BackupPhases.Drilling)
            return FailAsync(backup, why, cancellationToken);
        return PatchAsync(backup, BackupStatusPatch.Drilled(backup.Status.Node, passed: false, why, time.GetUtcNow()), cancellationToken);
    }

    /// <summary>
    /// Marks a backup as failed. It sets startedAt even if the backup never started. Otherwise the retry delay would count from the
    /// creation time, which comes from the API server's clock and not the operator's.
    /// </summary>
    private async Task FailAsync(EtcdBackup backup, string why, CancellationToken cancellationToken)
    {
        LogFailed(logger, backup.Metadata.Name!, why);
        var now = time.GetUtcNow();
        var failed = BackupStatusPatch.Failed(why, now);
        failed["startedAt"] = Rfc3339.Seconds(backup.Status?.StartedAt ?? now);
        await PatchAsync(backup, failed, cancellationToken);
    }

    /// <summary>
    /// Patches an EtcdBackup's status only at the observed resource version, because an agent may have advanced it meanwhile.
    /// </summary>
    private Task<EtcdBackup> PatchAsync(EtcdBackup backup, JsonObject status, CancellationToken cancellationToken) =>
        BackupStatusPatch.WriteAsync(client, backup.Metadata.Name!, status, backup.Metadata.ResourceVersion, cancellationToken);

    [LoggerMessage(5001, LogLevel.Information, "Backup {Name} was assigned to {Node}.")]
    private static partial void LogAssigned(ILogger logger, string name, string node);

    [LoggerMessage(5003, LogLevel.Warning, "The start time of backup {Name} comes from a wrong clock: {Told:O} counts as {Counted:O}.")]
    private static partial void LogCorrected(ILogger logger, string name, DateTimeOffset? told, DateTimeOffset? counted);

    [LoggerMessage(5002, LogLevel.Warning, "Backup {Name} failed: {Why}.")]
    private static partial void LogFailed(ILogger logger, string name, string why);
}
