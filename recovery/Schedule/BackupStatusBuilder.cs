using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Schedule;

/// <summary>Computes ControlPlane.status.backup from the EtcdBackups.</summary>
internal static class BackupStatusBuilder
{
    /// <returns>Null when no backups are configured.</returns>
    public static BackupStatus? Of(
        ControlPlane controlPlane,
        CronSchedule? schedule,
        CronSchedule? drillSchedule,
        BackupHistory history,
        DateTimeOffset now
    )
    {
        if (controlPlane.Spec.Backup is null)
            return null;
        var last = history.LastVerified;
        var failed = history.Failed;

        // If there is no backup yet, the deadline counts from when the operator first saw the schedule, as kept in the previous status.
        var staleAt =
            schedule is null ? null
            : last is not null ? BackupDueRule.StaleAt(schedule, BackupHistory.Began(last))
            : BackupDueRule.FirstStaleAt(
                schedule,
                controlPlane.Status?.Backup is { LastVerifiedAt: null } before ? before.StaleAt : null,
                now
            );
        var isPaused = PauseAnnotation.IsBackupPaused(controlPlane);
        var drill = DrillStatusBuilder.Of(controlPlane.Status?.Backup?.Drill, drillSchedule, history.Drills, now);
        return new BackupStatus
        {
            LastVerifiedAt = last is null ? null : BackupHistory.Began(last),
            LastVerified = last is null
                ? null
                : new BackupFileReference
                {
                    Name = last.Metadata.Name!,
                    Node = last.Status!.Node,
                    Location = last.Status.Location,
                    File = last.Status.File,
                    Revision = last.Status.Revision,
                    SizeBytes = last.Status.SizeBytes,
                },
            NextAt = isPaused ? null : schedule?.Next(now),
            StaleAt = staleAt,
            Failures = failed.Count,
            Message = failed is [{ Status.Message: { } message } newest, ..] ? $"on {newest.Status!.Node ?? "no node"}: {message}" : null,
            Drill = isPaused && drill is not null ? drill with { NextAt = null } : drill,
            Copies = controlPlane.Spec.Backup.AdditionalDestinations is [_, ..] others
                ? [.. others.Select(other => CopyAt(other.Location(), controlPlane.Status?.Backup, history))]
                : null,
        };
    }

    /// <summary>The cluster's control-plane nodes that have a backup on their disks; null if it is stored away from the nodes.</summary>
    public static IReadOnlyList<string>? Holders(EtcdBackupStatus? backup, IEnumerable<ControlPlaneNode> nodes)
    {
        if (
            backup is null
            || BundleStoreOpener.IsBucket(backup.Location)
            || backup.Copies?.Any(copy => copy.Message is null && BundleStoreOpener.IsBucket(copy.Location)) == true
        )
        {
            return null;
        }

        var present = nodes
            .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
            .Select(node => node.Metadata.Name)
            .ToHashSet(StringComparer.Ordinal);
        var holders = backup.Holders?.Where(holder => present.Contains(holder.Key)).ToList() ?? [];
        return holders.Exists(holder => holder.Value == BackupStorageKinds.Share)
            ? null
            : [.. holders.Select(holder => holder.Key).Order(StringComparer.Ordinal)];
    }

    /// <summary>Builds the merge patch for ControlPlane.status.backup. Absent fields are set to null, which clears them.</summary>
    public static JsonNode? Patch(BackupStatus? status)
    {
        if (status is null)
            return null;
        var json = JsonSerializer.SerializeToNode(status, ApiJson.Default.BackupStatus)!.AsObject();
        foreach (
            var field in new[] { "lastVerifiedAt", "lastVerified", "holders", "nextAt", "staleAt", "message", "drill", "copies", "writer" }
        )
        {
            json.TryAdd(field, null);
        }

        if (json["drill"] is JsonObject drill)
        {
            foreach (var field in new[] { "lastPassedAt", "lastPassed", "nextAt", "overdueAt", "message" })
                drill.TryAdd(field, null);
        }

        return json;
    }

    private static BackupCopyStatus CopyAt(string location, BackupStatus? before, BackupHistory history) =>
        new()
        {
            Location = location,
            LastVerifiedAt = history
                .CopiesAt(location)
                .Concat(before?.Copies?.Where(copy => copy.Location == location) ?? [])
                .Max(copy => copy.LastVerifiedAt),
            Message = history.CopiesAt(location).FirstOrDefault()?.Message,
        };
}
