using System.Diagnostics;
using Cpctl.Simulation.Scenarios;

namespace Cpctl.Simulation.Tests;

/// <summary>The simulation runs as a child process, because it needs a thread pool with one thread.</summary>
[Trait("Category", "Unit")]
public sealed class SimulationTests
{
    private static readonly string StoriesFolder = Path.Combine(AppContext.BaseDirectory, "Stories");

    public static TheoryData<string> Stories =>
        [.. Directory.GetFiles(StoriesFolder).Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];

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
    [InlineData("story seed=1\nsoon kill")]
    public void Story_WithAWrongLine_IsRefused(string text) => Assert.Throws<FormatException>(() => Story.Parse(text));

    [Fact]
    [Trait("Category", "Long")]
    public async Task Seed_InAnotherProcessAndAfterAnotherSeed_HasTheSameFingerprint()
    {
        var outputs = await Task.WhenAll(PassAsync("--seed", "2"), PassAsync("--seeds", "1-2"));

        Assert.Equal(FingerprintOf(2, outputs[0]), FingerprintOf(2, outputs[1]));
        Assert.NotEqual(FingerprintOf(1, outputs[1]), FingerprintOf(2, outputs[1]));
    }

    [Fact]
    [Trait("Category", "Long")]
    public Task FixedSeeds_ThroughAThousandFaults_BreakNoRule() =>
        Task.WhenAll(PassAsync("--seed", "1000", "--faults", "500"), PassAsync("--seed", "2000", "--faults", "500"));

    [Theory]
    [MemberData(nameof(Stories))]
    [Trait("Category", "Long")]
    public Task KeptStory_BreaksNoRule(string name) => PassAsync("--story", Path.Combine(StoriesFolder, name));

    private static string FingerprintOf(int seed, string output) =>
        output
            .Split('\n')
            .Single(line => line.StartsWith($"seed {seed}:", StringComparison.Ordinal))
            .Split(", ")
            .Single(part => part.StartsWith("fingerprint ", StringComparison.Ordinal));

    internal static async Task<string> PassAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "Cpctl.Simulation"), arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;

        // A blocking wait in the simulated code would hang the program for ever.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(20));
        await using var stop = limit.Token.Register(() => process.Kill());
        var texts = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(limit.Token),
            process.StandardError.ReadToEndAsync(limit.Token)
        );
        await process.WaitForExitAsync(limit.Token);

        Assert.True(process.ExitCode == 0, $"tools/dev simulate {string.Join(' ', arguments)}\n{string.Concat(texts)}");
        return texts[0];
    }
}
