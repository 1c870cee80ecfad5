using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Status;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Writes status.continuousBackup: at once when something begins or ends, and otherwise seldom, because every write is stored.
/// </summary>
internal sealed class ContinuousReporter(AgentDutyContext context, TimeProvider time)
{
    private (long At, string Outline)? _reported;

    public async Task ReportAsync(
        IReadOnlyList<(string Location, WriterState State)> writers,
        bool lacksRoom,
        CancellationToken cancellationToken
    )
    {
        var outline = string.Join(
            ' ',
            writers.Select(one => (one.Location, one.State.StoredAt is null, one.State.Failure is null, one.State.Need))
        );
        if (_reported is { } last && last.Outline == outline && time.GetElapsedTime(last.At) < ContinuousBackupRule.ReportEvery)
            return;

        // A writer that has just started knows nothing yet, and what its predecessor has stored still counts.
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
                select new SegmentsStatus
                {
                    Location = one.Location,
                    StoredAt = one.State.StoredAt is { } stored ? Rfc3339.WholeSecond(stored) : earlier?.StoredAt,
                    Revision = one.State.StoredAt is null ? earlier?.Revision : one.State.Head?.Last,
                    Message = one.State.Failure,
                    NeedsBundle = one.State.Need,
                    Spans = StoredSpans.Next(earlier, one.State, context.Node.Name, time.GetUtcNow() - keepFor),
                },
            ],
        };
        await PatchAsync(JsonSerializer.SerializeToNode(status, ApiJson.Default.ContinuousBackupStatus), cancellationToken);
        _reported = (time.GetTimestamp(), outline);
    }

    /// <summary>Removes the status if the cluster no longer has a continuous backup.</summary>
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
