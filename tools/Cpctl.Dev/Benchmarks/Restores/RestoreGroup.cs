using Cpctl.Dev.Benchmarks.Results;
using Cpctl.Dev.Benchmarks.Suite;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>
/// Measures restores of a lost cluster: a small one for the time until it serves, and large ones for how cost grows with the data.
/// </summary>
internal sealed class RestoreGroup(SuiteOptions options) : IBenchmarkGroup
{
    private const string Rival = "etcdutl snapshot restore";

    private readonly Row _serving = new(
        $"restore-{options.Small}-serving",
        $"bundle of {options.Small} MB to a serving API",
        Unit.Seconds,
        Goal.AtMost(10)
    );
    private readonly Row _small = new(
        $"restore-{options.Small}",
        $"bundle of {options.Small} MB, everything handed over",
        Unit.Seconds,
        Goal.AtMost(20)
    );
    private readonly Row _large = new(
        $"restore-{options.Large}",
        $"bundle of {options.Large} MB, everything handed over",
        Unit.Seconds,
        null
    );
    private readonly Row _data = new(
        $"restore-{options.Large}-data",
        $"restore of {options.Large} MB: etcd's data directory",
        Unit.Seconds,
        Goal.TimesRival(0.65),
        Rival
    );
    private readonly Row _copy = new(
        $"restore-{options.Large}-copy",
        "a plain copy of that snapshot to the disk",
        Unit.Seconds,
        null,
        Rival
    );
    private readonly Row _floor = new(
        $"restore-{options.Large}-floor",
        "that bundle, only decrypted to the disk by age",
        Unit.Seconds,
        null,
        Rival
    );
    private readonly Row _memory = new(
        $"restore-{options.Large}-memory",
        $"restore of {options.Large} MB: peak memory",
        Unit.Mebibytes,
        null,
        $"with {options.Small} MB"
    );
    private readonly Row _linear = Linear(options, "restore", "etcd's data directory, for each GB");
    private readonly Row _linearBackup = Linear(options, "backup", "for each GB, made once");

    public string Name => "restore";

    public IReadOnlyList<Row> Rows => [_serving, _small, _large, _data, _copy, _floor, _memory, _linear, _linearBackup];

    public async Task MeasureAsync(SharedCluster shared, Measurements measured, CancellationToken cancellationToken)
    {
        var lost = await shared.FilledAsync(options.Small, cancellationToken);
        using var backups = new HeldBackups(lost, shared.Cluster, shared.Toolchain, shared.Progress);
        await backups.MakeAsync(new[] { options.Small, options.Large, options.Largest }.OfType<int>(), cancellationToken);
        var small = await RoundsAsync(options.Small, _small);
        small.ForEach(run => measured.Add(_serving, run.ServingSeconds));
        var large = await RoundsAsync(options.Large, _large);
        foreach (var (run, smaller) in large.Zip(small))
        {
            measured.Add(_memory, run.Ours.PeakMebibytes, smaller.Ours.PeakMebibytes);
            measured.Add(_data, run.DataSeconds, run.Theirs.Seconds);
            measured.Add(_floor, run.DecryptionSeconds, run.Theirs.Seconds);
            measured.Add(_copy, run.CopySeconds, run.Theirs.Seconds);
        }
        if (options.Largest is { } largest)
        {
            foreach (var smaller in large)
            {
                var (run, _) = await backups.RestoreAsync(largest, cancellationToken);
                measured.Add(_linear, PerGigabyte(run.DataSeconds, largest), PerGigabyte(smaller.DataSeconds, options.Large));
                measured.Add(_linearBackup, BackupPerGigabyte(largest), BackupPerGigabyte(options.Large));
            }
        }
        shared.Forget();

        double PerGigabyte(double seconds, int size) => seconds / (backups.SnapshotBytes(size) / 1e9);

        double BackupPerGigabyte(int size) => PerGigabyte(backups.CreationOf(size).Seconds, size);

        async Task<List<RestoreRun>> RoundsAsync(int size, Row whole)
        {
            var runs = new List<RestoreRun>();
            for (var round = 0; round < options.Rounds; round++)
            {
                var (run, timeline) = await backups.RestoreAsync(size, cancellationToken);
                measured.Add(whole, run.Ours.Seconds);
                measured.Add(whole, timeline);
                runs.Add(run);
            }
            return runs;
        }
    }

    private static Row Linear(SuiteOptions options, string work, string what) =>
        new(
            $"{work}-{options.Largest ?? 8000}-per-gb",
            $"{work} of {options.Largest ?? 8000} MB: {what}",
            Unit.Seconds,
            Goal.TimesRival(1.2),
            $"with {options.Large} MB",
            options.Largest is null ? $"needs `--sizes {options.Small} {options.Large} 8000`" : null
        );
}
