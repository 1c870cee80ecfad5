using System.Globalization;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>
/// Samples a node's processes twice a second, to include those that exit during an install. CPU time that such a process uses after
/// its last sample is counted as <see cref="Programs.Other"/>.
/// </summary>
internal sealed class ProcessWatch : IAsyncDisposable
{
    private const string StopFile = "/run/bench-watch-stop";

    /// <summary>
    /// The sampling script. Start times are ticks since boot, so it adds the boot time (clocks 0 and 7). It excludes children's CPU time,
    /// because a shim inherits that of its containers.
    /// </summary>
    private const string Script = """
        $| = 1;
        sub clock { my $time = "\0" x 16; syscall(228, $_[0], $time); my ($s, $n) = unpack("q2", $time); return $s + $n / 1e9; }
        sub text { open(my $file, "<", $_[0]) or return ""; sysread($file, my $text, 1024); return $text; }
        sub total { return text("/sys/fs/cgroup/cpu.stat") =~ /usage_usec (\d+)/ ? $1 / 1e6 : text("/sys/fs/cgroup/cpuacct/cpuacct.usage") / 1e9; }
        sub look {
          my $now = clock(0);
          opendir(my $all, "/proc");
          for my $pid (grep(/^\d+$/, readdir($all))) {
            my ($command, $rest) = text("/proc/$pid/stat") =~ /\((\S+)\) (.*)/ or next;
            my @stat = split(" ", $rest);
            my $key = "$pid $stat[19]";
            $verb{$key} ||= (split("\0", text("/proc/$pid/cmdline")))[1] if $command eq "cpctl";
            $seen{$key} = [$command, $boot + $stat[19] / 100, $now, ($stat[11] + $stat[12]) / 100];
          }
        }
        unlink($ARGV[0]);
        $boot = clock(0) - clock(7);
        look();
        %before = map { $_ => $seen{$_}[3] } keys(%seen);
        $total = total();
        print("watching\n");
        until (-e $ARGV[0]) { select(undef, undef, undef, 0.5); look(); }
        printf("total %.2f\n", total() - $total);
        printf("process %s %.2f %.2f %.2f %s\n", @{$seen{$_}}[0 .. 2], $seen{$_}[3] - $before{$_}, $verb{$_}) for keys(%seen);
        """;

    private readonly Node _node;
    private readonly Task<CommandResult> _watching;

    private ProcessWatch(Node node, Task<CommandResult> watching) => (_node, _watching) = (node, watching);

    public static async Task<ProcessWatch> StartAsync(Node node, CancellationToken cancellationToken)
    {
        var began = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watching = node.ExecAsync(
            ["perl", "-e", Script, StopFile],
            onLine: _ => began.TrySetResult(),
            cancellationToken: cancellationToken
        );
        await Task.WhenAny(began.Task, watching);
        return new ProcessWatch(node, watching);
    }

    public async Task<Timeline> StopAsync(DateTimeOffset origin, double seconds)
    {
        await DisposeAsync();
        return Parse(_node.Name, (await _watching).EnsureSuccess().Output, origin, seconds);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_watching.IsCompleted)
            await _node.ExecAsync(["touch", StopFile]);
    }

    internal static Timeline Parse(string node, string output, DateTimeOffset origin, double seconds)
    {
        var lines = output.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToArray();
        var processes = lines
            .Where(words => words is ["process", _, _, _, _, ..])
            .Select(words =>
                (
                    Program: Programs.Of(words[1]),
                    Verb: words.Skip(5).Take(1),
                    From: Since(words[2]),
                    To: Since(words[3]),
                    Cpu: Number(words[4])
                )
            )
            .Where(process => process.Program != Programs.Other)
            .ToArray();
        var cpu = processes.GroupBy(process => process.Program).ToDictionary(own => own.Key, own => own.Sum(process => process.Cpu));
        cpu[Programs.Other] = Math.Max(0, Number(lines.First(words => words is ["total", _])[1]) - cpu.Values.Sum());

        // Omit containerd, its shims and processes seen in only one sample; they show nothing about the order of events.
        var bars = processes
            .Where(process => process.Program != Programs.Containerd && process.To - process.From > 0.5)
            .OrderBy(process => process.From)
            .Select(process => new Bar(
                node,
                string.Join(' ', process.Verb.Prepend(process.Program)),
                process.From,
                process.To,
                process.Cpu
            ));
        return new Timeline(seconds, [.. bars], cpu);

        double Since(string time) => Math.Clamp(Number(time) - (origin - DateTimeOffset.UnixEpoch).TotalSeconds, 0, seconds);
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
