using System.Runtime.CompilerServices;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient.Runtime;

/// <summary>
/// Decides when the leading operator refreshes the timestamp in the ControlPlane's status. It does so even when nothing has changed, so
/// that readers can recognize a stale status. A Lease would show only that an operator leads, not that it can write the status.
/// </summary>
public static class StatusHeartbeatPolicy
{
    /// <summary>
    /// How often the leading operator rewrites the ControlPlane's status even if nothing has changed. Each renewal is one small write.
    /// </summary>
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The age at which the ControlPlane's status counts as stale: after the operator has missed two rewrites, but within half a minute.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(25);

    /// <summary>Every controller asks about the same change, and each version is part of two changes.</summary>
    private static readonly ConditionalWeakTable<ControlPlane, string> Serialized = [];

    /// <summary>
    /// Whether the operator on <paramref name="node"/> must rewrite the ControlPlane's status now, although nothing has changed.
    /// </summary>
    public static bool IsDue(ControlPlaneStatus? status, string node, DateTimeOffset now) =>
        status?.RenewedAt is not { } at || status.RenewedBy != node || at > now || now - at >= Every;

    /// <summary>Whether a ControlPlane change only refreshes the status's timestamp, and so needs no reconcile.</summary>
    public static bool IsOnlyRenewal(InformerChange<ControlPlane> change) =>
        change is { Type: WatchEventType.Modified, Previous: { } before, Object: var after }
        && before.Status?.RenewedAt != after.Status?.RenewedAt
        && Serialized.GetValue(before, SignificantFields) == Serialized.GetValue(after, SignificantFields);

    private static string SignificantFields(ControlPlane controlPlane) =>
        JsonSerializer.Serialize(
            controlPlane with
            {
                Metadata = controlPlane.Metadata with { ResourceVersion = null },

                // Ignore renewedAt. The status is null until an operator first writes it, and after the ControlPlane was replaced.
                Status = controlPlane.Status is { } status ? status with { RenewedAt = null } : null,
            },
            ApiJson.Default.ControlPlane
        );
}
