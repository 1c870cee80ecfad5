using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A continuous backup to a bucket finds a deletion, and has the moment before it.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class ContinuousBackupTests(SharedCluster cluster)
{
    private const string Source = $"{BackupBucket.Place} -i {BackupBucket.Key}";

    [Fact]
    public async Task Deletion_IsInTheLog_AndTheMomentBeforeItIsRestorable()
    {
        var node = cluster.Nodes[0];
        try
        {
            using var bucket = await BackupBucket.StartAsync(node, new JsonObject { ["compress"] = true });
            await node.KubectlAsync("create configmap accident --from-literal=price=7");
            await node.KubectlAsync("delete configmap accident");

            var deleted = await BackupBucket.LoggedAsync(node, "deleted", "accident");

            var shown = await node.BashAsync(
                $"""
                set -e
                cpctl backup list {BackupBucket.Place}
                cpctl backup log {Source} --namespace default --since "10m ago"
                cpctl restore {Source} --at {deleted - 1} --in-place --dry-run
                cpctl backup verify {Source} --at {deleted - 1} --drill
                cpctl status | grep ChangesStored
                """
            );
            Log.Progress.Say(shown);
            Assert.Matches(@"(?s)\.tar\.zst\.age .*ANY MOMENT FROM.*deleted +default +configmaps/accident", shown);
            Assert.Contains($"is good: {deleted - 1} is revision {deleted - 1}", shown, StringComparison.Ordinal);
            Assert.Equal(2, (await node.CpctlAsync("restore", BackupBucket.Place, "-i", BackupBucket.Key, "--in-place", "--yes")).ExitCode);
        }
        finally
        {
            await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["backup"] = null }, TestContext.Current.CancellationToken);
            await node.KubectlAsync("delete etcdbackups --all");
            await node.KubectlAsync("-n cpctl-system delete secret backup-store --ignore-not-found");
        }
    }
}
