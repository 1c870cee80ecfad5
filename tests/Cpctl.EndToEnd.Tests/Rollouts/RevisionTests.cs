using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// Rapid edits create few revisions, a pause holds them back, only the newest is rolled out, and old revisions are pruned.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class RevisionTests(SharedCluster cluster) : IAsyncDisposable
{
    private const int Edits = 20;
    private const int Kept = 10;

    [Fact]
    [Trait("Category", "Full")]
    public async Task Burst_OfTwentyEditsWhilePaused_MakesThreeRevisionsAtMostAndTheLastOneWins()
    {
        var edit = cluster.Edit();
        var before = await edit.SettledAsync();

        var started = TimeProvider.System.GetTimestamp();
        for (var number = 1; number <= Edits; number++)
            await SetAsync(number, paused: true);
        var took = TimeProvider.System.GetElapsedTime(started);
        await MadeAsync(edit, Edits);

        var latest = (await edit.NumbersAsync(Cancellation))[^1];
        Assert.InRange(latest - before, 1, Math.Ceiling(took.TotalSeconds / 2.5) + 1);
        Assert.All(await edit.RevisionsAsync(Cancellation), one => Assert.Equal(before, one.Target));
        await Eventually.HoldsAsync("Progressing says that the rollout is paused", TimeSpan.FromMinutes(1), async () =>
            (string?)(await edit.ConditionAsync("Progressing"))?["reason"] is "Paused" ? null : "it does not"
        );

        // Watch from the moment of the edit, so that the rollout that ends is that of this edit's revision.
        await SetAsync(Edits + 1, paused: false);
        var watched = await cluster.Nodes[0].CpctlAsync("rollout", "status", "--watch", "--timeout", "6m");
        Assert.Equal(0, watched.ExitCode);
        Assert.Equal(latest + 1, (await edit.NumbersAsync(Cancellation))[^1]);
        foreach (var node in cluster.Nodes)
            Assert.Contains(Value(Edits + 1), await SchedulerAsync(node), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Soak")]
    public async Task Superseded_ManyTimesWhilePaused_OldOnesGoAndWhatRunsIsKept()
    {
        var edit = cluster.Edit();
        var running = await edit.SettledAsync();
        for (var number = 1; number <= Kept + 2; number++)
        {
            await SetAsync(100 + number, paused: true);
            await MadeAsync(edit, 100 + number);
        }

        await Eventually.HoldsAsync("superfluous revisions are gone", TimeSpan.FromMinutes(1), async () =>
            await edit.NumbersAsync(Cancellation) is var numbers && numbers.Count <= Kept + 1 ? null : string.Join(", ", numbers)
        );
        Assert.Contains(running, await edit.NumbersAsync(Cancellation));

        // The newest goes to every node, none of those in between does.
        await SetAsync(100 + Kept + 2, paused: false);
        await edit.WaitForRolloutAsync(running + Kept + 1, RolloutSteps.WaitLimit, Cancellation);
        foreach (var node in cluster.Nodes)
            Assert.Contains(Value(100 + Kept + 2), await SchedulerAsync(node), StringComparison.Ordinal);
    }

    /// <summary>Resumes the rollout, so that a test that failed during a pause does not block later tests.</summary>
    public async ValueTask DisposeAsync() =>
        await cluster.Edit().PatchAsync(new JsonObject { ["rollout"] = new JsonObject { ["paused"] = false } }, CancellationToken.None);

    private static string Value(int number) => $"edit-{1000 + number}";

    /// <summary>Sets the pause and an environment variable of the scheduler, which is the cheapest component to restart.</summary>
    private Task SetAsync(int number, bool paused) =>
        cluster
            .Edit()
            .PatchAsync(
                new JsonObject
                {
                    ["scheduler"] = new JsonObject { ["extraEnv"] = new JsonObject { ["EDIT"] = Value(number) } },
                    ["rollout"] = new JsonObject { ["paused"] = paused },
                },
                Cancellation
            );

    private static Task<string> SchedulerAsync(Node node) => node.BashAsync("cat /etc/kubernetes/manifests/kube-scheduler*.yaml");

    private Task MadeAsync(ControlPlaneEdit edit, int number) =>
        Eventually.HoldsAsync($"a revision of edit {number}", TimeSpan.FromMinutes(1), async () =>
        {
            var latest = (await edit.NumbersAsync(Cancellation))[^1];
            var content = await cluster
                .Nodes[0]
                .KubectlAsync(
                    $"get secret -n cpctl-system revision-{latest} -o go-template='{{{{index .data \"revision.json\"}}}}' | base64 -d"
                );
            return content.Contains(Value(number), StringComparison.Ordinal) ? null : $"the latest is {latest}";
        });
}
