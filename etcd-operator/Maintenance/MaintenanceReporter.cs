using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Consistency;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Reports etcd maintenance in the log, as Events and in status.etcd. With a full database only the log works; a failed report never stops
/// maintenance.
/// </summary>
public sealed partial class MaintenanceReporter(IKubernetesClient client, EventRecorder events, ILogger<MaintenanceReporter> logger)
{
    /// <summary>
    /// The reason of the Event that reports etcd members with differing data. Other maintenance Events take their reason from the step's
    /// name.
    /// </summary>
    public const string ContentDiffers = "EtcdContentDiffers";

    private string? _last;

    internal void Idle(MaintenanceStep step)
    {
        var reason = (step as MaintenanceStep.Wait)?.Reason;
        if (reason is not null && reason != _last)
            LogWaiting(logger, reason);

        _last = reason;
    }

    internal async Task DoneAsync(MaintenanceStep step, TimeSpan took, ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        _last = null;
        LogDone(logger, step.Text, took.TotalSeconds);
        var severity = step is MaintenanceStep.Compact ? EventSeverity.Warning : EventSeverity.Normal;
        await events.RecordAsync(controlPlane, severity, $"Etcd{step.GetType().Name}", step.Text, cancellationToken);
    }

    internal async Task ComparedAsync(
        MemberHashComparison comparison,
        DateTimeOffset at,
        ControlPlane controlPlane,
        CancellationToken cancellationToken
    )
    {
        if (comparison.Differing.Count > 0)
        {
            var names = string.Join(", ", comparison.Differing);
            LogDifferent(logger, names, comparison.Revision);
            await events.RecordAsync(
                controlPlane,
                EventSeverity.Warning,
                ContentDiffers,
                comparison.Majority.Count > 0
                    ? $"etcd on {names} holds other keys than the majority at revision {comparison.Revision}"
                    : $"etcd's members hold different keys at revision {comparison.Revision}, and no majority is known: {names}",
                cancellationToken
            );
        }

        var status = new EtcdConsistencyCheckStatus
        {
            CheckedAt = at,
            Revision = comparison.Revision,
            Differing = comparison.Differing,
            Compared = comparison.Compared,
        };
        await PatchAsync(
            "comparison",
            JsonSerializer.SerializeToNode(status, ApiJson.Default.EtcdConsistencyCheckStatus),
            cancellationToken
        );
    }

    internal Task MeasuredAsync(EtcdLatencyStatus latency, CancellationToken cancellationToken) =>
        PatchAsync("latency", JsonSerializer.SerializeToNode(latency, ApiJson.Default.EtcdLatencyStatus), cancellationToken);

    internal Task ForecastAsync(EtcdGrowthStatus? growth, CancellationToken cancellationToken) =>
        PatchAsync(
            "growth",
            growth is null ? null : JsonSerializer.SerializeToNode(growth, ApiJson.Default.EtcdGrowthStatus),
            cancellationToken
        );

    private async Task PatchAsync(string field, JsonNode? value, CancellationToken cancellationToken)
    {
        var status = new JsonObject { ["etcd"] = new JsonObject { [field] = value } };
        try
        {
            await client.PatchControlPlaneStatusAsync(status, cancellationToken);
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            TrackedWorkAttempt.Fail(e);
        }
    }

    [LoggerMessage(3100, LogLevel.Information, "etcd maintenance: {Step} (took {Seconds:0.0} s)")]
    private static partial void LogDone(ILogger logger, string step, double seconds);

    [LoggerMessage(3101, LogLevel.Warning, "etcd maintenance waits: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);

    [LoggerMessage(3103, LogLevel.Error, "etcd's members hold different keys at revision {Revision}: {Members}")]
    private static partial void LogDifferent(ILogger logger, string members, long revision);
}
