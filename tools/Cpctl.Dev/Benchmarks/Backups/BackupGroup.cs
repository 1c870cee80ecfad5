using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>Compares a verified backup with an unverified etcdctl snapshot while a client writes.</summary>
internal sealed class BackupGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int WritesPerSecond = 100;

    private readonly Row _time = new(
        $"backup-{options.Large}",
        $"backup of {options.Large} MB with verification",
        Unit.Seconds,
        Goal.TimesRival(1.1),
        "etcdctl snapshot save"
    );
    private readonly Row _latency = new(
        $"backup-{options.Large}-p99",
        $"backup of {options.Large} MB: a client's write latency at p99",
        Unit.Milliseconds,
        Goal.TimesRival(1.2),
        "during etcdctl snapshot save"
    );

    public string Name => "backup";

    public IReadOnlyList<Row> Rows => [_time, _latency];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Large, cancellationToken);
        var turns = await BackupTurns.TakeAsync(
            filled,
            [filled.Save, filled.Create],
            options.Rounds,
            WritesPerSecond,
            shared.Progress,
            cancellationToken
        );
        foreach (var (ours, theirs) in turns.Of(filled.Create).Zip(turns.Of(filled.Save)))
        {
            measured.Add(_time, ours.Cost.Seconds, theirs.Cost.Seconds);
            measured.Add(_latency, P99(ours), P99(theirs));
        }

        double P99(BackupTurn turn) =>
            turns.During(turn)?.P99Milliseconds
            ?? throw new InvalidOperationException($"The client wrote nothing during {turn.Contender.Name}.");
    }
}
