using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Schedule;

/// <summary>Reports the state of backups in the ControlPlane's status and in Events.</summary>
internal sealed class BackupReporter(IKubernetesClient client, EventRecorder recorder)
{
    /// <summary>Writes ControlPlane.status.backup if it has changed, and records Events for the changes.</summary>
    public async Task ReportAsync(ControlPlane controlPlane, BackupStatus? status, CancellationToken cancellationToken)
    {
        var (before, patch) = (controlPlane.Status?.Backup, BackupStatusBuilder.Patch(status));
        if (JsonNode.DeepEquals(BackupStatusBuilder.Patch(before), patch))
            return;
        await client.MergePatchStatusAsync(
            ResourceTypes.ControlPlanes,
            null,
            ControlPlane.OnlyName,
            new JsonObject { ["status"] = new JsonObject { ["backup"] = patch } },
            cancellationToken
        );
        await RecordDrillAsync(controlPlane, before?.Drill, status?.Drill, cancellationToken);
        if (status is { Failures: > 0, Message: { } message } && status.Failures != before?.Failures)
        {
            await recorder.RecordAsync(controlPlane, EventSeverity.Warning, BackupEventReasons.Failed, message, cancellationToken);
        }
        else if (status?.LastVerified is { } verified && verified.Name != before?.LastVerified?.Name)
        {
            await recorder.RecordAsync(
                controlPlane,
                EventSeverity.Normal,
                BackupEventReasons.Verified,
                $"{verified.File} is at {verified.Location} on {verified.Node}, revision {verified.Revision}, read back and verified",
                cancellationToken
            );
        }
    }

    private async Task RecordDrillAsync(
        ControlPlane controlPlane,
        RestoreDrillStatus? before,
        RestoreDrillStatus? drill,
        CancellationToken cancellationToken
    )
    {
        if (drill is { Failures: > 0, Message: { } why } && drill.Failures != before?.Failures)
        {
            await recorder.RecordAsync(controlPlane, EventSeverity.Warning, BackupEventReasons.DrillFailed, why, cancellationToken);
        }
        else if (drill is { LastPassedAt: { } moment, Message: { } compared } && moment != before?.LastPassedAt)
        {
            await recorder.RecordAsync(
                controlPlane,
                EventSeverity.Normal,
                BackupEventReasons.DrillPassed,
                $"{drill.LastPassed}: {compared}",
                cancellationToken
            );
        }
    }
}
