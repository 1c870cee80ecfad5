using System.Globalization;
using Cpctl.Dev.Benchmarks.Measuring;

namespace Cpctl.Dev.Benchmarks.Restores;

/// <summary>Medians of several restores of one backup.</summary>
internal static class RestoreTable
{
    private const int NameWidth = 48;

    public static IEnumerable<string> Lines(IReadOnlyList<RestoreRun> runs)
    {
        var theirs = Median(run => run.Theirs.Seconds);
        var ours = Median(run => run.DataSeconds);
        yield return $"  {"", -NameWidth} {"time", 9} {"ratio", 8} {"processor", 10} {"peak memory", 12}";
        yield return Line("etcdutl snapshot restore", theirs, "", runs.Select(run => run.Theirs));
        yield return Line("cpctl restore: etcd's data directory", ours, $"{ours / theirs:0.00} ×");
        yield return Line("cpctl restore, until the API answers", Median(run => run.ServingSeconds), "");
        yield return Line("cpctl restore, until it has ended", Median(run => run.Ours.Seconds), "", runs.Select(run => run.Ours));
        yield return Line("  the bundle, read and checked", Median(run => run.OpeningSeconds), "");
        foreach (var (phase, _, _) in runs[0].Phases)
            yield return Line($"  {phase}", Median(run => run.SecondsOf(phase)), "");

        double Median(Func<RestoreRun, double> seconds) => Quantile.Median(runs.Select(seconds));
    }

    private static string Line(string name, double seconds, string ratio, IEnumerable<MeasuredCommand>? commands = null)
    {
        var line = string.Create(CultureInfo.InvariantCulture, $"  {name, -NameWidth} {seconds, 7:0.00} s {ratio, 8}");
        return commands?.ToArray() is not { } cost
            ? line.TrimEnd()
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{line} {Quantile.Median(cost.Select(one => one.CpuSeconds)), 8:0.00} s {cost.Max(one => one.PeakMebibytes), 8:0} MiB"
            );
    }
}
