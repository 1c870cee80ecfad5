using System.Diagnostics;
using System.Globalization;
using Cpctl.Simulation.Scenarios;

namespace Cpctl.Simulation.Tests;

/// <summary>The simulation runs as a child process, because it needs a thread pool with one thread.</summary>
[Trait("Category", "Unit")]
[TestMethodOrderer<ThousandFaultsLast>]
public sealed class SimulationTests
{
    /// <summary>
    /// A script that runs its arguments at the lowest priority. Linux shares the cores among sessions and containers before it looks at
    /// a process's priority, so the script needs a session of its own, and lowers that too.
    /// </summary>
    private const string WhenIdle = """{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$0" "$@" """;

    private static string Program => Path.Combine(AppContext.BaseDirectory, "Cpctl.Simulation");

    [Fact]
    public void Story_PrintedAndParsed_IsTheSame()
    {
        foreach (var story in Enumerable.Range(1, 200).Select(seed => new StoryDraw(seed).Draw()))
        {
            var parsed = Story.Parse(story.ToString());

            Assert.Equal(story.Events, parsed.Events);
            Assert.Equal(story, parsed with { Events = story.Events });
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("1 kill what=etcd")]
    [InlineData("story seed=1\n1 explode")]
    [InlineData("story seed=1\n1 kill who=etcd")]
    [InlineData("story seed=1\nsoon kill what=etcd")]
    [InlineData("story seed=1 dead=stays")]
    [InlineData("story seed=1\n1 kill what=etdc")]
    [InlineData("story seed=1\n1 reboot after=etcd-stopp")]
    [InlineData("story seed=1\n1 isolate")]
    [InlineData("story seed=1\n1 expect what=RevisionFialed")]
    public void Story_WithAWrongLine_IsRefused(string text) => Assert.Throws<FormatException>(() => Story.Parse(text));

    /// <summary>Seed 10 runs first in one process and last in the other, and must take the same course.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task FixedSeeds_ThroughAThousandFaults_BreakNoRuleAndRepeat()
    {
        var outputs = await Task.WhenAll(PassAsync("--seeds", "10,12"), PassAsync("--seeds", "9,10"));

        var runs = outputs
            .SelectMany(output => output.Split('\n'))
            .Where(line => line.StartsWith("seed ", StringComparison.Ordinal))
            .Select(line => line.Split(", "))
            .Select(parts => (Faults: int.Parse(parts[1].Split(' ')[0], CultureInfo.InvariantCulture), Fingerprint: parts[3]))
            .ToList();
        Assert.Equal(runs[0], runs[^1]);
        Assert.Equal(runs.Count - 1, runs.Distinct().Count());
        Assert.InRange(runs.Skip(1).Sum(run => run.Faults), 1000, int.MaxValue);
    }

    /// <summary>These stories have few faults, so their work can end.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public Task FixedSeeds_OfCalmStories_BreakNoRule() => PassWhenIdleAsync("--seeds", "5,7,15,21");

    [Fact]
    [Trait("Category", "Long")]
    public async Task KeptStories_BreakNoRule()
    {
        var files = Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Stories")).Order(StringComparer.Ordinal).ToList();

        var output = await PassWhenIdleAsync([.. files.SelectMany(file => new[] { "--story", file })]);

        // An obstacle would excuse unfinished work.
        Assert.Equal(files.Count, output.Split('\n').Count(line => line.EndsWith("ok: the spec is reached", StringComparison.Ordinal)));
    }

    internal static Task<string> PassAsync(params string[] arguments) => RunAsync([Program], arguments);

    private static Task<string> PassWhenIdleAsync(params string[] arguments) =>
        RunAsync(["setsid", "--wait", "sh", "-c", WhenIdle, Program], arguments);

    private static async Task<string> RunAsync(string[] command, string[] arguments)
    {
        var start = new ProcessStartInfo(command[0], [.. command[1..], .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // A blocking wait in the simulated code would hang the program for ever.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(60));
        var run = await Process.RunAndCaptureTextAsync(start, limit.Token);

        Assert.True(
            run.ExitStatus.ExitCode == 0,
            $"tools/dev simulate {string.Join(' ', arguments)}\n{run.StandardOutput}{run.StandardError}"
        );
        return run.StandardOutput;
    }
}
