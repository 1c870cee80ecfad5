using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Writes status.continuousBackup. A destination that starts working, fails, recovers or needs a bundle is reported without delay. Mere
/// progress is reported rarely, because each status write is itself an etcd change that gets backed up.
/// </summary>
internal sealed class ContinuousBackupReporter(AgentControllerContext context, TimeProvider time)
{
    private (long At, string Outline)? _reported;

    public async Task ReportAsync(
        IReadOnlyList<(string Location, SegmentWriterState State)> writers,
        bool lacksRoom,
        CancellationToken cancellationToken
    )
    {
        var outline = string.Join(
            ' ',
            writers.Select(one => (one.Location, one.State.StoredAt is null, one.State.Failure is null, one.State.Need))
        );
        if (_reported is { } last && last.Outline == outline && time.GetElapsedTime(last.At) < ContinuousBackupLagRule.ReportEvery)
            return;

        // Keep the previously reported status for a segment writer that has just started and has no state yet.
        var before = context.ControlPlane?.Status?.ContinuousBackup?.Destinations ?? [];
        _ = GoDuration.TryParse(context.ControlPlane?.Spec.Backup?.Continuous?.KeepFor, out var keepFor);
        var status = new ContinuousBackupStatus
        {
            Node = context.Node.Name,
            DiskFull = lacksRoom,
            Destinations =
            [
                .. from one in writers
                let earlier = before.FirstOrDefault(other => other.Location == one.Location)
                select new BackupSegmentsStatus
                {
                    Location = one.Location,
                    StoredAt = one.State.StoredAt is { } stored ? Rfc3339.WholeSecond(stored) : earlier?.StoredAt,
                    Revision = one.State.StoredAt is null ? earlier?.Revision : one.State.Head?.Last,
                    Message = one.State.Failure,
                    NeedsBundle = one.State.Need,
                    Spans = RestorableRangeTracker.Next(earlier, one.State, context.Node.Name, time.GetUtcNow() - keepFor),
                },
            ],
        };
        await PatchAsync(JsonSerializer.SerializeToNode(status, ApiJson.Default.ContinuousBackupStatus), cancellationToken);
        _reported = (time.GetTimestamp(), outline);
    }

    /// <summary>Removes status.continuousBackup if the cluster no longer has a continuous backup.</summary>
    public async Task WithdrawAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        _reported = null;
        if (controlPlane is { Spec.Backup: null or { Continuous: null }, Status.ContinuousBackup: not null })
            await PatchAsync(null, cancellationToken);
    }

    private Task<ControlPlane> PatchAsync(JsonNode? status, CancellationToken cancellationToken) =>
        context.Client.MergePatchStatusAsync(
            ResourceTypes.ControlPlanes,
            null,
            ControlPlane.OnlyName,
            new JsonObject { ["status"] = new JsonObject { ["continuousBackup"] = status } },
            cancellationToken
        );
}
