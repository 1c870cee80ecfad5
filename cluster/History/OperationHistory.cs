using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Cluster.History;

/// <summary>
/// The most recent operations, as stored in the ConfigMap cpctl-system/history. Kubernetes Events expire too soon for this. Pure.
/// </summary>
public static class OperationHistory
{
    public const string Name = "history";

    internal const string Key = "history.json";
    internal const int KeptOperations = 20;

    private const int FormatVersion = 1;

    /// <summary>The maximum number of activities, which bounds the ConfigMap's size when hundreds of nodes change at once.</summary>
    private const int KeptActivities = 300;

    /// <summary>The activities, oldest first; none if the content is missing or damaged; null if a later release has written it.</summary>
    public static IReadOnlyList<HistoryEntry>? Read(ConfigMap? map)
    {
        if (map?.Data?.GetValueOrDefault(Key) is not { } content)
            return [];
        try
        {
            using var document = JsonDocument.Parse(content);
            if (document.RootElement.GetProperty("formatVersion").GetInt32() > FormatVersion)
                return null;
            var stored = document.Deserialize(HistoryJson.Default.StoredOperationHistory)!.Activities ?? [];
            return [.. stored.Where(one => one is { Operation: not null, Kind: not null, Title: not null })];
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return [];
        }
    }

    internal static string Write(IReadOnlyList<HistoryEntry> activities) =>
        JsonSerializer.Serialize(new StoredOperationHistory(FormatVersion, activities), HistoryJson.Default.StoredOperationHistory);

    /// <summary>Ends the activities that are over, adds those that have begun, and forgets the oldest operations.</summary>
    internal static List<HistoryEntry> Next(IReadOnlyList<HistoryEntry> before, IEnumerable<HistoryEntry> current, DateTimeOffset now)
    {
        var (at, seen) = (Rfc3339.WholeSecond(now), current.ToList());
        var failed = seen.FindAll(one => one.Failed);
        var running = seen.Where(one => !failed.Exists(one.IsSameAs)).Take(KeptActivities).ToList();
        var next = before
            .Select(one =>
                one.Until is null && !running.Exists(one.IsSameAs) ? one with { Until = at, Failed = failed.Exists(one.IsSameAs) } : one
            )
            .ToList();
        next.AddRange([
            .. running
                .Where(one => !next.Exists(other => other.Until is null && other.IsSameAs(one)))
                .Select(one => one with { From = at }),
        ]);

        var kept = next.Select(one => one.Operation)
            .Reverse()
            .Distinct(StringComparer.Ordinal)
            .Take(KeptOperations)
            .ToHashSet(StringComparer.Ordinal);
        next.RemoveAll(one => one.Until is not null && !kept.Contains(one.Operation));
        while (next.Count > KeptActivities)
        {
            var largest = next.Where(one => one.Until is not null)
                .GroupBy(one => one.Operation, StringComparer.Ordinal)
                .MaxBy(parts => parts.Count());
            next.Remove(largest!.First());
        }

        return next;
    }
}
