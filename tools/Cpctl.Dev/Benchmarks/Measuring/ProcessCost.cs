using System.Globalization;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Measuring;

/// <summary>The memory and CPU usage of an idle program.</summary>
/// <param name="Program">agent or operator.</param>
/// <param name="PssMebibytes">Proportional set size: pages shared with other processes are divided among them.</param>
/// <param name="CpuPercent">Percent of one core, including child processes.</param>
internal sealed record ProcessCost(string Program, double PssMebibytes, double CpuPercent)
{
    /// <summary>Certificates and files are checked once a minute. A shorter time would count that work twice or not at all.</summary>
    private const int MeasuredSeconds = 60;

    /// <summary>Clock ticks a second, the same on every Linux that .NET runs on.</summary>
    private const double TicksPerSecond = 100;

    private const string Script = """
        for program in agent operator; do
          pids=$(pgrep -f "cpctl $program" | head -1)
          [ -n "$pids" ] || continue
          echo "$program $pids $(awk '/^Pss:/{p=$2} END{print p}' /proc/$pids/smaps_rollup) $(awk '{print $14 + $15 + $16 + $17}' /proc/$pids/stat)"
        done
        """;

    public static async Task<IReadOnlyList<ProcessCost>> MeasureAsync(Node node, CancellationToken cancellationToken)
    {
        var before = await SampleAsync(node, cancellationToken);
        await node.ShellAsync($"sleep {MeasuredSeconds}", cancellationToken);
        var after = await SampleAsync(node, cancellationToken);
        return
        [
            .. after
                .Where(sample => before.Any(earlier => earlier.Pid == sample.Pid))
                .Select(sample => new ProcessCost(
                    sample.Program,
                    sample.Pss / 1024,
                    (sample.Ticks - before.First(earlier => earlier.Pid == sample.Pid).Ticks) / TicksPerSecond / MeasuredSeconds * 100
                )),
        ];
    }

    private static async Task<IReadOnlyList<(string Program, string Pid, double Pss, double Ticks)>> SampleAsync(
        Node node,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await node.ShellAsync(Script, cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' '))
                .Select(words => (words[0], words[1], Number(words[2]), Number(words[3]))),
        ];

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
