using System.Text.Json.Nodes;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.Recovery.Tests.Destinations.S3;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>
/// Backups to a real S3 store over HTTPS are created, listed, fetched and pruned. Errors of the store are reported without the credentials.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class S3BackupTests(FreshNodes nodes)
{
    private const string Key = BackupBucket.Key;
    private const string Place = BackupBucket.Place;
    private const string Wrong = "not-the-secret-of-end-to-end-tests";
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Backups_ToABucket_AreMadeFetchedAndPruned_AndTroubleIsTold() => nodes.WithNodeAsync("store1", async node =>
        {
            await nodes.Installer.BootstrapAsync(node, cancellationToken: Cancellation);
            var retention = new JsonObject
            {
                ["last"] = 1,
                ["daily"] = 0,
                ["weekly"] = 0,
            };
            using var bucket = await BackupBucket.StartWithAsync(node, new JsonObject { ["retention"] = retention });
            var first = await MadeAsync(node, "one");
            await FetchAsync(node, first);
            await RestoreFindsItAsync(node, await nodes.BareAsync(), bucket, first);

            await BackupBucket.SetSecretAsync(node, Wrong);
            Assert.Contains("access key and secret do not belong together", await FailedAsync(node, "two"), StringComparison.Ordinal);

            await BackupBucket.SetSecretAsync(node, S3Server.Secret);
            await MadeAsync(node, "three");
            await HasPhaseAsync(node, "one", "Pruned");
            Assert.DoesNotContain(first, await node.BashAsync($"cpctl backup list {Place}"), StringComparison.Ordinal);

            bucket.Server.Kill();
            Assert.Contains("can't be reached", await FailedAsync(node, "four"), StringComparison.Ordinal);
            await Eventually.HoldsAsync("Degraded says that backups fail", Soon, () => ConditionAsync(node, "Degraded", "BackupFailed"));
            Assert.Null(await ConditionAsync(node, "Available", null));
            await node.BashAsync("kubectl --kubeconfig /etc/kubernetes/admin.conf get etcdbackups -o wide > /var/log/tests/s3-objects");
            await NothingTellsTheSecretAsync(node);
        });

    private static async Task FetchAsync(Node node, string file)
    {
        var listed = await node.BashAsync($"cpctl backup list {Place} | tee /var/log/tests/s3-list");
        Assert.Contains(file, listed, StringComparison.Ordinal);
        Assert.Contains("verified", listed, StringComparison.Ordinal);
        await node.BashAsync($"cpctl backup copy {Place}/{file} /root/fetched | tee /var/log/tests/s3-copy");
        Assert.Contains(
            "is good",
            await node.BashAsync($"cpctl backup verify {Place}/{file} --identity {Key} | tee /var/log/tests/s3-verify"),
            StringComparison.Ordinal
        );
        await node.BashAsync("cpctl backup prune --dry-run > /var/log/tests/s3-prune 2>&1");
    }

    /// <summary>
    /// Checks that a restore on a bare machine fetches and decrypts the backup from S3, far enough to name the cluster that it belongs to.
    /// </summary>
    private static async Task RestoreFindsItAsync(Node node, Node bare, BackupBucket bucket, string file)
    {
        var variables = (await bucket.OpenToAsync(node, bare)).Split(' ');
        var refused = await bare.ExecAsync(
            ["env", .. variables, "cpctl", "restore", $"{Place}/{file}", "--identity", Key, "--dry-run"],
            cancellationToken: Cancellation
        );
        refused.FailsWith(3, "the cluster in this backup still runs");
        await bare.BashAsync($"rm {Key} /root/store.pem; ! ls -d /tmp/cpctl-bundle-*");
    }

    private static async Task<string> MadeAsync(Node node, string name)
    {
        await AskAsync(node, name);
        await HasPhaseAsync(node, name, "Succeeded");
        var status = (await BackupAsync(node, name))["status"]!;
        Assert.Equal((Place, true), ((string?)status["location"], (bool)status["verified"]!));
        return (string)status["file"]!;
    }

    private static async Task<string> FailedAsync(Node node, string name)
    {
        await AskAsync(node, name);
        await HasPhaseAsync(node, name, "Failed");
        return (string)(await BackupAsync(node, name))["status"]!["message"]!;
    }

    private static async Task NothingTellsTheSecretAsync(Node node)
    {
        var said = await node.BashAsync(
            $"""
            kubectl --kubeconfig /etc/kubernetes/admin.conf get events,etcdbackups,controlplanes,controlplanenodes -A -o yaml > /tmp/said
            cpctl support -o /tmp/support.tar.gz > /dev/null; mkdir -p /tmp/support; tar -xf /tmp/support.tar.gz -C /tmp/support
            ls -R /tmp/support | wc -l
            grep -rlE '{S3Server.Secret}|{Wrong}' /tmp/said /tmp/support /var/log/pods /var/lib/cpctl || true
            """
        );
        var lines = said.Trim().Split('\n');
        Assert.True(int.Parse(lines[0]) > 10, "the support bundle holds next to nothing");
        Assert.Single(lines);
    }

    private static async Task<string?> ConditionAsync(Node node, string type, string? reason)
    {
        var conditions = (await new ControlPlaneEdit(node).ReadAsync(Cancellation))["status"]!["conditions"]!.AsArray();
        var condition = conditions.FirstOrDefault(condition => (string?)condition!["type"] == type);
        return (string?)condition?["status"] == "True" && (reason is null || (string?)condition["reason"] == reason)
            ? null
            : $"{type}: {condition?.ToJsonString()}";
    }

    private static Task AskAsync(Node node, string name) =>
        node.ApplyAsync($"apiVersion: cpctl.dev/v1beta1\nkind: EtcdBackup\nmetadata: {{name: {name}}}");

    private static Task<JsonNode> BackupAsync(Node node, string name) => node.GetAsync("etcdbackups", name);

    private static Task HasPhaseAsync(Node node, string name, string phase) =>
        Eventually.HoldsAsync($"backup {name} is {phase}", Soon, async () =>
            (string?)(await BackupAsync(node, name))["status"]?["phase"] == phase
                ? null
                : await node.KubectlAsync("get etcdbackups -o wide")
        );
}
