using Cpctl.Dev.Benchmarks.Measuring;
using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>Compares a verified backup with an unverified etcdctl snapshot while a client writes, and measures `etcd usage`.</summary>
internal sealed class BackupGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const int WritesPerSecond = 100;
    private const string Rival = "during etcdctl snapshot save";

    private readonly Row _time = new(
        $"backup-{options.Large}",
        $"backup of {options.Large} MB with verification",
        Unit.Seconds,
        Goal.TimesRival(1.1),
        "etcdctl snapshot save"
    );
    private readonly Row _latency = new(
        $"backup-{options.Large}-p99-due",
        $"backup of {options.Large} MB: write latency at p99, of all writes that were due",
        Unit.Milliseconds,
        Goal.TimesRival(1.2),
        Rival
    );
    private readonly Row _sent = new(
        $"backup-{options.Large}-p99",
        "the same, of the writes that the client sent",
        Unit.Milliseconds,
        null,
        Rival
    );
    private readonly Row _longest = new($"backup-{options.Large}-longest", "the longest of them", Unit.Milliseconds, null, Rival);
    private readonly Row _usage = new(
        $"usage-{options.Large}",
        $"what fills {options.Large} MB of etcd",
        Unit.Seconds,
        Goal.TimesRival(1),
        "etcdctl get --prefix"
    );
    private readonly Row _usageMemory = new($"usage-{options.Large}-memory", "its peak memory", Unit.Mebibytes, Goal.AtMost(150));

    public string Name => "backup";

    public IReadOnlyList<Row> Rows => [_time, _latency, _sent, _longest, _usage, _usageMemory];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var filled = await shared.FilledAsync(options.Large, cancellationToken);
        var turns = await BackupTurns.TakeAsync(filled, options.Rounds, WritesPerSecond, shared.Progress, cancellationToken);
        var due = turns with { Writes = [.. WriteLatency.WithOmitted(turns.Writes, TimeSpan.FromSeconds(1.0 / WritesPerSecond))] };
        foreach (var (ours, theirs) in turns.Of(filled.Create).Zip(turns.Of(filled.Save)))
        {
            measured.Add(_time, ours.Cost.Seconds, theirs.Cost.Seconds);
            measured.Add(_latency, During(due, ours).P99Milliseconds, During(due, theirs).P99Milliseconds);
            measured.Add(_sent, During(turns, ours).P99Milliseconds, During(turns, theirs).P99Milliseconds);
            measured.Add(_longest, During(turns, ours).LongestMilliseconds, During(turns, theirs).LongestMilliseconds);
        }

        string[] get = [.. FilledCluster.Etcdctl, "--command-timeout=10m", "get", "--prefix", "/"];
        for (var round = 0; round < options.Rounds; round++)
        {
            var usage = await MeasuredCommand.RunAsync(filled.Node, ["cpctl", "etcd", "usage"], cancellationToken);
            measured.Add(_usage, usage.Seconds, (await MeasuredCommand.RunAsync(filled.Node, get, cancellationToken)).Seconds);
            measured.Add(_usageMemory, usage.PeakMebibytes);
        }

        static WriteLatency During(BackupTurns turns, BackupTurn turn) =>
            turns.During(turn) ?? throw new InvalidOperationException($"The client wrote nothing during {turn.Contender.Name}.");
    }
}
