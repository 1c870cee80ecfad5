using System.Text.Json.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Certificates;
using Cpctl.EndToEnd.Tests.Upgrades;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>The stages of the lifecycle that an administrator asks for: upgrades, rotations and growth.</summary>
internal static class PlannedChanges
{
    /// <summary>The limit for a change that goes from node to node. The cluster CA's rotation alone waits eight minutes.</summary>
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromMinutes(20);

    /// <summary>Upgrades to the current cpctl by an edit of the file. The backup after it reaches the workstation.</summary>
    public static async Task UpgradeAsync(this LongLivedCluster cluster)
    {
        cluster.Image = cluster.Machines.Toolchain.CpctlImage!.Name;
        await cluster.ApplyAsync("The rollout is complete.");
        await cluster.RunsAsync(cluster.Image);

        var bundle = await cluster.VerifiedBackupAsync("after-upgrade-");
        await cluster.ApplyAsync();
        Assert.True(File.Exists(cluster.Workstation.PathOf($"cluster.backups/{bundle}")), $"the workstation lacks {bundle}");
    }

    /// <summary>Adds control-plane hosts to the file until there are three. Each gets the bundles from before its join.</summary>
    public static async Task GrowAsync(this LongLivedCluster cluster)
    {
        var bundle = await cluster.VerifiedBackupAsync("after-upgrade-");
        cluster.ControlPlane = await cluster.WithMoreAsync(3);
        await cluster.ApplyAsync();
        foreach (var node in cluster.ControlPlane)
        {
            await Eventually.HoldsAsync($"{node.Name} has {bundle}", LongLivedCluster.Limit, async () =>
                await node.BashAsync("ls /srv/backups") is var files && files.Split('\n').Contains(bundle) ? null : files
            );
        }
    }

    /// <summary>Publishes a patch release of Kubernetes and cpctl, and waits until the cluster has rehearsed and installed it.</summary>
    public static async Task UpdateAutomaticallyAsync(this LongLivedCluster cluster)
    {
        var toolchain = cluster.Machines.Toolchain;
        var release = cluster.Update = new PatchRelease(toolchain, KubernetesRelease.NextPatch(toolchain.Kubernetes.Version), "9.0.0");
        var server = await cluster.ServeReleasesAsync();
        await release.TagAsync([.. cluster.ControlPlane, .. cluster.Workers]);
        await server.PublishAsync(cluster.First, release.Options);

        cluster.Settings["updates"] = new JsonObject
        {
            ["source"] = server.Url,
            ["publicKeys"] = new JsonArray(server.PublicKey),
            ["soakDuration"] = "1ms",
        };
        await cluster.ApplyAsync();

        await cluster.First.RehearsedAsync(release.Version, "Passed");
        await Eventually.HoldsAsync($"{release.Version} is installed", ChangeLimit, async () =>
        {
            var updates = (await cluster.First.ControlPlaneAsync())["status"]!["updates"];
            Assert.Empty(updates?["failed"]?.AsArray() ?? []);
            return updates?["target"]?["finishedAt"] is null ? $"{updates}" : null;
        });
        await cluster.RunsAsync("/cpctl:9.0.0");
        Assert.Equal(release.Version, (string?)(await cluster.First.ControlPlaneAsync())["status"]!["version"]);
        await cluster.VerifiedBackupAsync("before-upgrade-");
    }

    /// <summary>Rotates a key, and asserts that all nodes have the same new file, without the old key.</summary>
    /// <param name="file">A file of the nodes that has the key or its certificate.</param>
    public static async Task RotateAsync(this LongLivedCluster cluster, string name, string file)
    {
        var old = await cluster.First.BashAsync($"cat {file}");

        (await cluster.First.CpctlAsync("certs", "rotate", name, "--no-wait")).EnsureSuccess();
        await RotationSteps.IsCompleteAsync(cluster.First, ChangeLimit);

        var files = await Task.WhenAll(cluster.ControlPlane.Select(node => node.BashAsync($"cat {file}")));
        // The last long word of such a file is Base64 that belongs to the key alone.
        var oldKey = old.Split(['\n', ' ', '"']).Last(word => word.Length >= 40);
        Assert.DoesNotContain(oldKey, Assert.Single(files.Distinct()), StringComparison.Ordinal);
    }

    /// <summary>Waits for a verified EtcdBackup whose name has a prefix, and returns the name of the newest such bundle.</summary>
    private static async Task<string> VerifiedBackupAsync(this LongLivedCluster cluster, string prefix)
    {
        string? bundle = null;
        await Eventually.HoldsAsync($"a verified backup {prefix}…", LongLivedCluster.Limit, async () =>
        {
            var backups = (await cluster.First.ListAsync("etcdbackups")).Where(one =>
                $"{one["metadata"]!["name"]}".StartsWith(prefix, StringComparison.Ordinal)
            );
            bundle = (string?)
                backups
                    .Select(one => one["status"])
                    .Where(status => (bool?)status?["verified"] == true)
                    .MaxBy(status => (string?)status!["completedAt"], StringComparer.Ordinal)
                    ?["file"];
            return bundle is null ? "there is none" : null;
        });
        return Path.GetFileName(bundle!);
    }

    /// <summary>Waits until every control-plane node has proved the spec with an image of cpctl.</summary>
    private static Task RunsAsync(this LongLivedCluster cluster, string image) =>
        Eventually.HoldsAsync($"the cluster runs {image}", LongLivedCluster.Limit, async () =>
        {
            var controlPlane = await cluster.First.ControlPlaneAsync();
            var status = controlPlane["status"]!;
            var isProved = (long?)status["provenGeneration"] == (long?)controlPlane["metadata"]!["generation"];
            return isProved && $"{status["cpctlImage"]}".EndsWith(image, StringComparison.Ordinal) ? null : $"{status["conditions"]}";
        });
}
