using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>Measures what the writer of segments costs its node and etcd's clients, beside the same cluster with bundles only.</summary>
internal sealed class WriterGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int WritesPerSecond = 200;
    private const string Without = "without it";

    private static readonly TimeSpan Writing = TimeSpan.FromSeconds(30);
    private static readonly Row Latency = new(
        "writer-p99",
        $"continuous backup: a client's latency at p99, {WritesPerSecond} writes/s",
        Unit.Milliseconds,
        Goal.TimesRival(1.1),
        Without
    );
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

    public string Name => "writer";

    public IReadOnlyList<Row> Rows => [Latency, Memory, Cpu];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Small, cancellationToken);
        var store = new ContinuousStore(filled);
        await store.ScheduleAsync(cancellationToken);

        // An agent keeps some memory when its writer stops, so only latency is measured in turns.
        var without = await IdleAsync();
        for (var round = 0; round < options.Rounds; round++)
        {
            await store.StopAsync(cancellationToken);
            var alone = await P99Async();
            await store.StartAsync(cancellationToken);
            measured.Add(Latency, await P99Async(), alone);
        }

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

        async Task<double> P99Async()
        {
            var clock = new LoadClock(TimeProvider.System);
            var writer = filled.Writer(clock);
            using var stop = new CancellationTokenSource(SharedCluster.Settling + Writing, TimeProvider.System);
            await writer.RunAsync(WritesPerSecond, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var latency = WriteLatency.Of(writer.Log.Attempts(), [(SharedCluster.Settling, clock.Now)])!;
            shared.Progress.Say($"{WriteLatency.Head}: {latency}");
            return latency.P99Milliseconds;
        }
    }
}
