using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Reconciles;

/// <summary>Measures the idle cost of agent and operator on three nodes. The goals apply to each node, so the worst one counts.</summary>
internal sealed class IdleGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int Objects = 1000;

    private static readonly Row Memory = new(
        "idle-memory",
        "agent and operator, worst of three nodes: PSS",
        Unit.Mebibytes,
        Goal.AtMost(90)
    );
    private static readonly Row Cpu = new("idle-cpu", "agent and operator: share of a core, idle", Unit.PercentOfCore, Goal.AtMost(2.5));
    private static readonly Row GrownMemory = new(
        "idle-memory-1000",
        "agent and operator with 1,000 nodes' objects: PSS",
        Unit.Mebibytes,
        null
    );
    private static readonly Row GrownCpu = new(
        "idle-cpu-1000",
        "agent and operator with 1,000 nodes' objects: share of a core",
        Unit.PercentOfCore,
        Goal.BeyondRival(1.5),
        "without them"
    );

    public string Name => "idle";

    public IReadOnlyList<Row> Rows => [Memory, Cpu, GrownMemory, GrownCpu];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var nodes = await shared.SettledAsync(3, cancellationToken);
        var before = await RoundsAsync(Memory, Cpu, null);
        var objects = new RetainedObjects(nodes[0]);
        await shared.Progress.StepAsync($"making {Objects} nodes' objects", () => objects.FillAsync(Objects, cancellationToken));
        await Task.Delay(SharedCluster.Settling, TimeProvider.System, cancellationToken);
        await RoundsAsync(GrownMemory, GrownCpu, before);
        await shared.Progress.StepAsync("deleting them", () => objects.ClearAsync(cancellationToken));

        async Task<double[]> RoundsAsync(Row memory, Row cpu, double[]? baseline)
        {
            var shares = new double[options.Rounds];
            for (var round = 0; round < options.Rounds; round++)
            {
                var costs = await shared.Progress.StepAsync("measuring at rest", () =>
                    Task.WhenAll(nodes.Select(node => CostAsync(node, cancellationToken)))
                );
                measured.Add(memory, costs.Max(node => node.Sum(process => process.PssMebibytes)));
                shares[round] = costs.Max(node => node.Sum(process => process.CpuPercent));
                measured.Add(cpu, shares[round], baseline?[round]);
            }
            return shares;
        }
    }

    private static async Task<IReadOnlyList<ProcessCost>> CostAsync(Node node, CancellationToken cancellationToken) =>
        await ProcessCost.MeasureAsync(node, cancellationToken) is { Count: > 0 } cost
            ? cost
            : throw new InvalidOperationException($"Neither agent nor operator ran on {node.Name} for the whole measurement.");
}
