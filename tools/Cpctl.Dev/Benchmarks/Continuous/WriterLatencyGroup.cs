using Cpctl.Dev.Benchmarks.Backups;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Benchmarks.Continuous;

/// <summary>
/// Measures a client's writes in turns: without a continuous backup, with it, and with a watch that only discards what it receives.
/// </summary>
internal sealed class WriterLatencyGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int WritesPerSecond = 200;

    /// <summary>A writer that is turned off has stopped by then.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Turn = WarmUp + TimeSpan.FromSeconds(15);
    private static readonly Row Latency = new(
        "writer-p99",
        $"continuous backup: a client's latency at p99, {WritesPerSecond} writes/s",
        Unit.Milliseconds,
        Goal.TimesRival(1.1),
        "without it"
    );
    private static readonly Row Floor = new("writer-p99-floor", "the same during `etcdctl watch` of all keys", Unit.Milliseconds, null);

    public string Name => "writer-latency";

    public IReadOnlyList<Row> Rows => [Latency, Floor];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Small, cancellationToken);
        var store = new ContinuousStore(filled);
        await store.ScheduleAsync(cancellationToken);
        await Task.Delay(SharedCluster.Settling, TimeProvider.System, cancellationToken);
        for (var round = 0; round < options.Rounds; round++)
        {
            await store.StartAsync(cancellationToken);
            var with = await P99Async();
            await store.StopAsync(cancellationToken);
            measured.Add(Latency, with, await P99Async());
            var watch = filled.Node.ShellAsync(
                $"timeout {Turn.TotalSeconds:0} {string.Join(' ', FilledCluster.Etcdctl)} watch --prefix '' > /dev/null; test $? = 124",
                cancellationToken
            );
            measured.Add(Floor, await P99Async());
            await watch;
        }

        shared.Forget();

        async Task<double> P99Async()
        {
            var clock = new LoadClock(TimeProvider.System);
            var writer = filled.Writer(clock);
            using var stop = new CancellationTokenSource(Turn, TimeProvider.System);
            await writer.RunAsync(WritesPerSecond, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var latency = WriteLatency.Of(writer.Log.Attempts(), [(WarmUp, clock.Now)])!;
            shared.Progress.Say($"{WriteLatency.Head}: {latency}");
            return latency.P99Milliseconds;
        }
    }
}
