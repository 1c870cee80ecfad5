using System.Text.Json.Nodes;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Cpctl.EndToEnd.Tests.FromWorkstation;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>A continuous backup to a bucket finds a deletion, has the moment before it, and undoes it from this machine.</summary>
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
            await node.KubectlAsync("create namespace mishap");
            await node.KubectlAsync("-n mishap create secret generic login --from-literal=word=blue");
            await node.KubectlAsync("delete namespace mishap --wait=false");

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
            Assert.Contains($"is good: revision {deleted - 1}", shown, StringComparison.Ordinal);
            Assert.Equal(2, (await node.CpctlAsync("restore", BackupBucket.Place, "-i", BackupBucket.Key, "--in-place", "--yes")).ExitCode);
            await UndeleteFromHereAsync(node);
        }
        finally
        {
            await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["backup"] = null }, TestContext.Current.CancellationToken);
            await node.KubectlAsync("delete etcdbackups --all");
            await node.KubectlAsync("-n cpctl-system delete secret backup-store --ignore-not-found");
            await node.KubectlAsync("delete namespace mishap --ignore-not-found --wait=false");
        }
    }

    /// <summary>This machine has only a kubeconfig and the recovery key, and no credentials for the bucket.</summary>
    private static async Task UndeleteFromHereAsync(Node node)
    {
        var cancel = TestContext.Current.CancellationToken;
        var cpctl = (await CpctlBinary.FindAsync(Log.Progress, cancel)).Path;
        var folder = TemporaryFolder.Create().FullName;
        await node.CopyOutAsync("/etc/kubernetes/admin.conf", Path.Combine(folder, "admin.conf"), cancel);
        await node.CopyOutAsync(BackupBucket.Key, Path.Combine(folder, "recovery.key"), cancel);
        File.SetUnixFileMode(Path.Combine(folder, "recovery.key"), UnixFileMode.UserRead);

        var undone = (await UndeleteAsync("namespace", "mishap", "--yes")).Says(0, "namespaces mishap was deleted at", "Done: ");
        var listed = (await UndeleteAsync()).Says(0, "configmaps default/accident");

        Log.Progress.Say(undone.Error + undone.Output + listed.Output);
        Assert.Equal("blue", await node.KubectlAsync("-n mishap get secret login -o jsonpath='{.data.word}' | base64 -d"));
        Assert.Matches(@"namespaces mishap +\d+: \w+ \(\d+\)", listed.Output);
        Assert.DoesNotContain("mishap/login", listed.Output, StringComparison.Ordinal);

        Task<CommandResult> UndeleteAsync(params string[] words) =>
            new Command(cpctl, ["undelete", .. words, "-i", "recovery.key", "--kubeconfig", "admin.conf"])
            {
                WorkingDirectory = folder,
            }.RunAsync(cancel);
    }
}
