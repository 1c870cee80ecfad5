using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests;

/// <summary>Waits on a condition of a real cluster.</summary>
internal static class Eventually
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Polls until <paramref name="problem"/> returns null, or fails with the last problem when the time is up.</summary>
    public static async Task HoldsAsync(string what, TimeSpan limit, Func<Task<string?>> problem)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var last = await AskAsync(problem);
            if (last is null)
                return;
            if (TimeProvider.System.GetElapsedTime(started) > limit)
                Assert.Fail($"{what}: not within {limit.TotalSeconds} s; last: {last}");

            // Pause after each poll: on a busy machine, back-to-back polls delay the condition that they wait for.
            await Task.Delay(Interval, TimeProvider.System, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Repeats an action while it throws because a command or an API request has failed.</summary>
    public static Task RetryAsync(string what, TimeSpan limit, Func<Task> action) => HoldsAsync(what, limit, async () =>
        {
            await action();
            return null;
        });

    public static Task ExitsWithZeroAsync(string what, TimeSpan limit, Func<Task<CommandResult>> run) =>
        HoldsAsync(what, limit, async () => await run() is { ExitCode: not 0 } result ? result.Output + result.Error : null);

    public static Task EqualsAsync(string what, TimeSpan limit, string expected, Func<Task<string>> read) =>
        HoldsAsync(what, limit, async () => await read() is var found && found == expected ? null : found);

    public static Task IsEmptyAsync(string what, TimeSpan limit, Func<Task<string>> read) => EqualsAsync(what, limit, "", read);

    public static Task ContainsAsync(string what, TimeSpan limit, string text, Func<Task<string>> read) =>
        HoldsAsync(what, limit, async () => await read() is var found && found.Contains(text, StringComparison.Ordinal) ? null : found);

    /// <summary>
    /// Runs a check, and returns a failed command or API request as its problem, because a changing cluster sometimes refuses connections.
    /// </summary>
    public static async Task<string?> AskAsync(Func<Task<string?>> problem)
    {
        try
        {
            return await problem();
        }
        catch (Exception unanswered) when (unanswered is CommandException or DevCluster.Nodes.NodeApiException)
        {
            return unanswered.Message;
        }
    }
}
