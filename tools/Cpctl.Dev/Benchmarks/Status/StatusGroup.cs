using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Status;

/// <summary>`cpctl status` timed on the node, from start to end of the process. One node: others would take its processors.</summary>
internal sealed class StatusGroup(SuiteOptions options) : IBenchmarkGroup
{
    /// <summary>In each round, whose figure is their median: a single call is too short to be steady.</summary>
    private const int Calls = 9;

    private static readonly string[] Command = ["cpctl", "status"];

    /// <summary>No API server can be reached from there, while the agent's socket can, and the cluster stays as it is.</summary>
    private static readonly string[] WithoutNetwork = ["unshare", "--net"];

    private static readonly Row FromApi = new("status-api", "`cpctl status` with the API up", Unit.Milliseconds, Goal.AtMost(60));
    private static readonly Row FromAgent = new("status-agent", "`cpctl status` from the agent", Unit.Milliseconds, Goal.AtMost(40));

    public string Name => "status";

    public IReadOnlyList<Row> Rows => [FromApi, FromAgent];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var node = (await shared.SettledAsync(1, cancellationToken))[0];
        foreach (
            var (row, place, source) in new[]
            {
                (FromApi, [], "source: the API server"),
                (FromAgent, WithoutNetwork, "source: this node's agent"),
            }
        )
        {
            var answer = await RunAsync(node, [.. place, .. Command], cancellationToken);
            if (!answer.StartsWith(source, StringComparison.Ordinal))
                throw new InvalidOperationException($"cpctl status does not begin with \"{source}\": {answer}");
            string[] timed = [.. place, .. MeasuredCommand.Around(Command)];
            for (var round = 0; round < options.Rounds; round++)
            {
                var calls = new List<MeasuredCommand>();
                for (var call = 0; call < Calls; call++)
                    calls.Add(MeasuredCommand.Parse(await RunAsync(node, timed, cancellationToken)));
                measured.Add(row, Quantile.Median(calls.Select(call => call.Seconds * 1000)));
            }
        }
    }

    /// <summary>Exit code 1 is an answer too: a cluster whose API does not answer is degraded.</summary>
    private static async Task<string> RunAsync(Node node, string[] command, CancellationToken cancellationToken)
    {
        var result = await node.ExecAsync(command, cancellationToken: cancellationToken);
        return (result is { ExitCode: 1, Output.Length: > 0 } ? result : result.EnsureSuccess()).Output;
    }
}
