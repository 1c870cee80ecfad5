using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>Measures what the writer of segments costs an idle node, beside the same cluster with bundles only.</summary>
internal sealed class WriterIdleGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const string Without = "without it";

    private static readonly Row Memory = new(
        "writer-memory",
        "continuous backup: PSS of agent and operator",
        Unit.Mebibytes,
        Goal.BeyondRival(15),
        Without
    );
    private static readonly Row Cpu = new(
        "writer-cpu",
        "continuous backup: their share of a core, idle",
        Unit.PercentOfCore,
        Goal.BeyondRival(0.3),
        Without
    );

    public string Name => "writer-idle";

    public IReadOnlyList<Row> Rows => [Memory, Cpu];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Small, cancellationToken);
        var store = new ContinuousStore(filled);
        await store.ScheduleAsync(cancellationToken);
        var without = await IdleAsync();
        await store.StartAsync(cancellationToken);
        foreach (var (with, before) in (await IdleAsync()).Zip(without))
        {
            measured.Add(Memory, with.Sum(process => process.PssMebibytes), before.Sum(process => process.PssMebibytes));
            measured.Add(Cpu, with.Sum(process => process.CpuPercent), before.Sum(process => process.CpuPercent));
        }

        shared.Forget();

        async Task<List<IReadOnlyList<ProcessCost>>> IdleAsync()
        {
            await Task.Delay(SharedCluster.Settling, TimeProvider.System, cancellationToken);
            List<IReadOnlyList<ProcessCost>> rounds = [];
            while (rounds.Count < options.Rounds)
                rounds.Add(await shared.Progress.StepAsync("at rest", () => ProcessCost.MeasureAsync(filled.Node, cancellationToken)));
            return rounds;
        }
    }
}
