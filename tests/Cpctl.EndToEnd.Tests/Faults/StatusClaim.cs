using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>What `cpctl status` says on one node.</summary>
/// <param name="Lines">Its problems and notices, or the command's error.</param>
/// <param name="IsComplete">Healthy, and every node runs what was asked for.</param>
/// <param name="Rotates">A key is being rotated, with a revision for each step: for most of a run, when a node was evicted.</param>
internal sealed record StatusClaim(IReadOnlyList<string> Lines, bool IsHealthy, bool IsComplete, bool Rotates)
{
    public bool IsWell => IsComplete || (IsHealthy && Rotates);

    public static async Task<StatusClaim> OfAsync(Node node) =>
        Of(
            await node.ExecAsync(
                ["timeout", "15", "cpctl", "status", "-o", "json"],
                cancellationToken: TestContext.Current.CancellationToken
            )
        );

    private static StatusClaim Of(CommandResult answer)
    {
        // Exit codes from 124 on are those of `timeout`, of the container engine, and of signals.
        if (answer.ExitCode >= 124)
            return new StatusClaim([], IsHealthy: false, IsComplete: false, Rotates: false);
        if (!answer.Output.StartsWith('{'))
            return new StatusClaim([answer.Error.Trim()], IsHealthy: false, IsComplete: false, Rotates: false);

        var report = JsonNode.Parse(answer.Output)!;
        var isHealthy = (string?)report["health"] == "healthy";
        var rollsOut =
            report["cluster"]?["pendingGeneration"] is not null
            || Items("conditions").Any(condition => (string?)condition["type"] == "Progressing" && (string?)condition["status"] == "True");
        return new StatusClaim(
            [.. Items("problems").Concat(Items("notices")).Select(line => line.ToString())],
            isHealthy,
            isHealthy && !rollsOut,
            report["rotation"] is not null
        );

        IEnumerable<JsonNode> Items(string name) => report[name]?.AsArray().OfType<JsonNode>() ?? [];
    }
}
