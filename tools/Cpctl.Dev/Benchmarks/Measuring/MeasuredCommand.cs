using System.Globalization;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Measuring;

/// <summary>The resource usage of one command on a node, as the kernel reports it when the process exits.</summary>
/// <param name="Seconds">Wall-clock time.</param>
/// <param name="PeakMebibytes">Peak resident memory, including mapped files.</param>
internal sealed record MeasuredCommand(double Seconds, double PeakMebibytes)
{
    private const string Label = "measured ";

    /// <summary>The timing wrapper. It is Perl, which every Debian has; 228 and 61 are clock_gettime and wait4 on x86-64.</summary>
    private const string Script = """
        my $time = "\0" x 16;
        sub now { syscall(228, 1, $time); my ($s, $n) = unpack("q2", $time); return $s + $n / 1e9; }
        my $begin = now();
        my $child = fork();
        if ($child == 0) { open(STDOUT, ">", "/dev/null"); exec(@ARGV); exit(127); }
        my ($status, $usage) = ("\0" x 8, "\0" x 144);
        syscall(61, $child, $status, 0, $usage);
        my $end = now();
        my @u = unpack("q5", $usage);
        printf("measured %.4f %d\n", $end - $begin, $u[4]);
        my $ended = unpack("l", $status);
        exit($ended & 127 ? 128 + ($ended & 127) : $ended >> 8);
        """;

    /// <exception cref="DevCluster.Processes.CommandException">The command failed.</exception>
    public static async Task<MeasuredCommand> RunAsync(Node node, IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        Parse(await node.OutputAsync(Around(command), cancellationToken));

    /// <summary>Wraps a command so that it keeps its exit code and prints only the measurement that <see cref="Parse"/> reads.</summary>
    public static IReadOnlyList<string> Around(IReadOnlyList<string> command) => ["perl", "-e", Script, "--", .. command];

    public static MeasuredCommand Parse(string output)
    {
        var line = output.Split('\n').LastOrDefault(line => line.StartsWith(Label, StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"Nothing was measured: {output}");
        var numbers = line[Label.Length..].Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture)).ToArray();
        return new MeasuredCommand(numbers[0], numbers[1] / 1024);
    }
}
