using System.Text.Json.Nodes;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Spaces out the writes of the ControlPlane's status that change only messages and the nodes' progress. After each write, every API
/// server, operator and agent decodes the whole object.
/// </summary>
internal sealed class StatusWriteThrottle(TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);
    private static readonly string[] Details = ["conditions", "nodes", "soonestCertificateExpiry", "renewedAt", "renewedBy"];

    private (string Urgent, long At)? _written;

    /// <returns>How long the status has to wait; null to write it now.</returns>
    public TimeSpan? DelayOf(JsonObject status) =>
        _written is { } last && time.GetElapsedTime(last.At) is var age && age < Interval && last.Urgent == Urgent(status)
            ? Interval - age
            : null;

    public void Written(JsonObject status) => _written = (Urgent(status), time.GetTimestamp());

    private static string Urgent(JsonObject status) =>
        string.Concat(status.ExceptBy(Details, field => field.Key).Select(field => (field.Key, field.Value?.ToJsonString())))
        + string.Concat((status["conditions"] as JsonArray ?? []).Select(one => (one!["type"], one["status"], one["reason"])));
}
