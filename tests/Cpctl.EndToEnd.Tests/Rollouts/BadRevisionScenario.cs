using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Rollouts;

/// <summary>
/// Checks that a bad revision stops at the first node with a condition that says why, and that the corrected spec reaches all nodes without
/// disturbing clients.
/// </summary>
internal sealed class BadRevisionScenario(SharedCluster cluster)
{
    /// <param name="name">Of the change.</param>
    /// <param name="interrupt">
    /// What happens to a node between the change and the end of its trial; null for nothing, and then no request may fail either.
    /// </param>
    public async Task RunAsync(string name, Func<Task>? interrupt = null)
    {
        var bad = BadRevision.Of(name);
        var edit = cluster.Edit();
        var good = await edit.SettledAsync();
        // Remember the current image, because the development cluster does not use the default one.
        var etcdImage = (string?)(await edit.ReadAsync(Cancellation))["spec"]!["images"]!["etcd"];
        await using var load = interrupt is null ? await cluster.LoadAsync() : null;
        try
        {
            await IsGivenUpAsync(edit, bad, good, interrupt ?? (() => Task.CompletedTask));
        }
        finally
        {
            // Correct the spec even after a failure, for the tests that follow.
            var correction = RolloutSteps.Patient(bad.Correction);
            if (correction["images"] is JsonObject images)
                images["etcd"] = etcdImage;
            await edit.PatchAsync(correction, Cancellation);
        }

        Assert.All(await edit.WaitForRolloutAsync(good + 1, RolloutSteps.WaitLimit, Cancellation), one => Assert.Null(one.Failed));
        if (load is not null)
            EtcdInstants.AreAllThatFailed(await load.StopAsync(TimeSpan.Zero, Cancellation), restarts: 0, cutsPerWay: cluster.Nodes.Count);
        await Eventually.HoldsAsync("nothing is degraded", TimeSpan.FromMinutes(1), async () =>
            (string?)(await edit.ConditionAsync("Degraded"))?["status"] == "False"
                ? null
                : (await edit.ConditionAsync("Degraded"))?.ToJsonString()
        );
        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    private static async Task IsGivenUpAsync(ControlPlaneEdit edit, BadRevision bad, long good, Func<Task> interrupt)
    {
        await edit.PatchAsync(RolloutSteps.Impatient(bad.Spec), Cancellation);
        await interrupt();
        var revisions = await edit.WaitAsync(
            "a node gives the revision up",
            RolloutSteps.WaitLimit,
            all => all.Any(one => one.Failed > good),
            Cancellation
        );
        await SaysWhyAsync(edit, bad);

        var failed = Assert.Single(revisions, one => one.Failed is not null);
        Assert.Equal(good, failed.Current);
        Assert.All(revisions.Where(one => one != failed), other => Assert.Equal((good, good), (other.Target, other.Current!.Value)));
    }

    private static Task SaysWhyAsync(ControlPlaneEdit edit, BadRevision bad) =>
        Eventually.HoldsAsync("Degraded says why", TimeSpan.FromMinutes(1), async () =>
        {
            var condition = await edit.ConditionAsync("Degraded");
            var message = (string?)condition?["message"] ?? "";
            return
                (string?)condition?["status"] == "True"
                && (string?)condition["reason"] == "RevisionFailed"
                && bad.Words.All(word => message.Contains(word, StringComparison.Ordinal))
                ? null
                : condition?.ToJsonString() ?? "no condition";
        });
}
