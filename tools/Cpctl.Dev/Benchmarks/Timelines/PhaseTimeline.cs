using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>When each phase of a bootstrap, a restore or a join began and how long it took, from cpctl's own journal.</summary>
internal static class PhaseTimeline
{
    public const string BootstrapJournal = "/var/lib/cpctl/journal/bootstrap.jsonl";
    public const string JoinJournal = "/var/lib/cpctl/journal/join.jsonl";

    public static async Task<IReadOnlyList<(string Phase, TimeSpan At, TimeSpan Took)>> ReadAsync(
        Node node,
        CancellationToken cancellationToken
    ) => Parse(await node.ReadFileAsync(BootstrapJournal, cancellationToken));

    /// <param name="origin">The zero point of the times; null for the first entry.</param>
    internal static IReadOnlyList<(string Phase, TimeSpan At, TimeSpan Took)> Parse(string journal, DateTimeOffset? origin = null)
    {
        var phases = new List<(string, TimeSpan, TimeSpan)>();
        var started = new Dictionary<string, DateTimeOffset>(StringComparer.Ordinal);
        foreach (var line in journal.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (JsonNode.Parse(line) is not JsonObject entry || entry["step"] is not null)
                continue;
            var phase = entry["phase"]!.GetValue<string>();
            var time = DateTimeOffset.Parse(entry["time"]!.GetValue<string>(), CultureInfo.InvariantCulture);
            origin ??= time;
            if (entry["state"]!.GetValue<string>() == "started")
                started[phase] = time;
            else if (started.Remove(phase, out var start))
                phases.Add((phase, start - origin.Value, time - start));
        }
        return phases;
    }
}
