using System.Collections.Concurrent;
using Cpctl.DevCluster.Processes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>Runs steps of the <see cref="CommandTour"/> on a workstation, each with a time limit, and collects their failures.</summary>
internal sealed class TourRun(SshWorkstation workstation)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    private readonly ConcurrentQueue<(TourStep Step, bool OverSsh)> _begun = new();
    private readonly ConcurrentQueue<string> _failures = new();

    /// <summary>The value of each name in braces.</summary>
    public Dictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    public IEnumerable<string> Failures => _failures;

    /// <summary>The steps that have not run in each of their ways.</summary>
    public IEnumerable<string> Missing =>
        CommandTour
            .All.Where(step => !_begun.Contains((step, false)) || (step.HasBothWays && !_begun.Contains((step, true))))
            .Select(step => step.Line);

    /// <summary>Records a failure of the check, and lets the test continue.</summary>
    public async Task CheckAsync(string what, Func<Task> check)
    {
        try
        {
            await Log.Progress.StepAsync(what, check);
        }
        catch (Exception e) when (!Cancellation.IsCancellationRequested)
        {
            _failures.Enqueue($"{what}: {e.Message}");
        }
    }

    /// <returns>The standard output; null if the step has failed.</returns>
    public Task<string?> RunAsync(TourStep step, bool overSsh = false) => RunAsync(step, overSsh, Limit, use: null);

    /// <summary>Runs a command that serves until it is terminated.</summary>
    /// <param name="use">Gets the line with the step's text. The command is terminated when it returns.</param>
    public Task ServeAsync(TourStep step, bool overSsh, Func<string, Task> use) => RunAsync(step, overSsh, Limit, use);

    /// <summary>Runs quick steps side by side. After three have used up their time, the others get little.</summary>
    public Task RunAllAsync(IEnumerable<TourStep> steps, bool overSsh)
    {
        var (limit, late) = (TimeSpan.FromSeconds(75), 0);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 3, CancellationToken = Cancellation };
        return Parallel.ForEachAsync(steps, options, async (step, _) =>
        {
            var started = TimeProvider.System.GetTimestamp();
            await RunAsync(step, overSsh, late < 3 ? limit : limit / 5, use: null);
            if (TimeProvider.System.GetElapsedTime(started) >= limit)
                Interlocked.Increment(ref late);
        });
    }

    private static void Verify(TourStep step, bool overSsh, CommandResult result)
    {
        // The line that names the node must not pass for the command's own text.
        var printed = result.Output + result.Error.Replace("node: cp1", "", StringComparison.Ordinal);
        var isRight = step.ExitCodes.DefaultIfEmpty(0).Contains(result.ExitCode) && printed.Contains(step.Says, StringComparison.Ordinal);
        Assert.True(isRight, $"exit code {result.ExitCode}, where \"{step.Says}\" was expected:\n{result.Output}{result.Error}");
        Assert.True(overSsh == result.Error.Contains("node: cp1 (over ssh)", StringComparison.Ordinal), $"the wrong way:\n{result.Error}");
    }

    private async Task<string?> RunAsync(TourStep step, bool overSsh, TimeSpan limit, Func<string, Task>? use)
    {
        _begun.Enqueue((step, overSsh));
        string[] arguments = [.. step.Arguments(overSsh).Select(word => Values.GetValueOrDefault(word, word))];
        var (name, process) = ($"cpctl {string.Join(' ', arguments)}", workstation.PathOf($"{Guid.NewGuid():N}.pid"));
        var ready = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        string? output = null;
        await CheckAsync(name, async () =>
        {
            // timeout passes SIGTERM on, exits with 124 when the time is up, and kills a command that does not stop.
            const string script = """echo $$ > "$0"; exec timeout --foreground --kill-after=15 "$@" """;
            var running = new Command("sh", ["-c", script, process, $"{(int)limit.TotalSeconds}", workstation.Program, .. arguments])
            {
                WorkingDirectory = Path.GetDirectoryName(workstation.FilePath),
                OnLine = line =>
                {
                    if (line.StartsWith(step.Says, StringComparison.Ordinal))
                        ready.TrySetResult(line);
                },
            }.RunAsync(Cancellation);
            if (use is not null && await Task.WhenAny(ready.Task, running) == ready.Task)
            {
                await CheckAsync($"while {name} serves", async () => await use(await ready.Task));
                await new Command("sh", "-c", """kill "$(cat "$0")" """, process).RunAsync(Cancellation);
            }

            var result = await running;
            Verify(step, overSsh, result);
            output = result.Output;
        });
        return output;
    }
}
