namespace Cpctl.EndToEnd.Tests;

/// <summary>Runs the stages of a long test, so that one that fails does not hide the results of the later ones.</summary>
internal sealed class Stages
{
    private readonly List<string> _failures = [];

    /// <summary>Runs a test, and fails with the failures of all its stages.</summary>
    public static async Task OfAsync(Func<Stages, Task> test)
    {
        var stages = new Stages();
        await stages.RunAsync("the test", () => test(stages));
        Assert.True(stages._failures.Count == 0, string.Join("\n\n", stages._failures));
    }

    public async Task RunAsync(string name, Func<Task> stage)
    {
        try
        {
            await Log.Progress.StepAsync($"stage: {name}", stage);
        }
        catch (Exception failure) when (!TestContext.Current.CancellationToken.IsCancellationRequested)
        {
            _failures.Add($"{name}: {failure}");
            Log.Progress.Say($"FAILED: {name}: {failure.Message}");
        }
    }

    /// <summary>Runs a stage that only asserts.</summary>
    public Task CheckAsync(string name, Action check) => RunAsync(name, () =>
        {
            check();
            return Task.CompletedTask;
        });
}
