using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Recovery;

namespace Cpctl.EndToEnd.Tests.Upgrades;

/// <summary>
/// The current cpctl upgrades and restores clusters that a released commit installed. That commit is built from this repository's history.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class ReleasedCommitTests(FreshNodes nodes)
{
    /// <summary>
    /// A script that prints "no" unless the unit cpctl-repair runs, or systemd has yet to load the drop-in that installs it.
    /// </summary>
    private const string HasRepair =
        "systemctl -q is-active cpctl-repair || { ! systemctl show -p ExecStartPre kubelet | grep -q guard "
        + "&& grep -q guard /etc/systemd/system/kubelet.service.d/20-cpctl.conf "
        + "&& grep -q 'machine repair' /var/lib/cpctl/bin/kubelet-guard; } || echo no";

    private const string Released = "/root/cpctl-released";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public static TheoryData<string> Commits => [.. ReleasedCommit.All];

    [Theory]
    [MemberData(nameof(Commits))]
    public async Task Cluster_OfAReleasedCommit_IsHealthyUpgradesAndItsBundleRestores(string commit)
    {
        var program = await ReleasedCommit.PublishAsync(commit, Log.Progress, Cancellation);
        var image = await new ImageFactory(Log.Progress, Cancellation).CpctlImageAsync(program);
        await nodes.WithNodesAsync(["restored1"], async spare =>
        {
            var fresh = spare[0];
            await nodes.WithNodesAsync(["released1"], async machines =>
            {
                var old = machines[0];
                await nodes.ImportAsync(image);
                await InstallAsync(old, commit, program.Path, image.Name);
                await IsHealthyAsync(old);
                await old.KubectlAsync("create secret generic password --from-literal=value=hunter2");
                await old.BashAsync(
                    $"{Released} backup create -r \"$({Released} backup keygen -o {CarriedFiles.Key})\" -o {CarriedFiles.Bundle}"
                );
                await CarriedFiles.CarryAsync(old, fresh, CarriedFiles.Key, CarriedFiles.Bundle);

                await UpgradeAsync(old);
                await IsHealthyAsync(old);
                Assert.Equal("hunter2", await PasswordAsync(old));
                await Eventually.HoldsAsync("the host has the repair unit, or gets it at the next boot", Limit, async () =>
                    await old.BashAsync(HasRepair) == "" ? null : "it has not"
                );
            });

            // The machine has the images of both builds, and the restore must choose one that works.
            (await fresh.CpctlAsync("restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--yes")).EnsureSuccess();
            await IsHealthyAsync(fresh);
            Assert.Equal("hunter2", await PasswordAsync(fresh));
        });
    }

    private static async Task IsHealthyAsync(Node node)
    {
        await Eventually.ExitsWithZeroAsync($"cpctl status calls {node.Name} healthy", Limit, () => node.CpctlAsync("status"));
        (await node.CpctlAsync("rollout", "status", "--watch", "--timeout", "10m")).EnsureSuccess();
    }

    private static Task<string> PasswordAsync(Node node) =>
        node.KubectlAsync("get secret password -o jsonpath='{.data.value}' | base64 -d");

    private static void RemoveLaterFields(JsonObject fields, string path, string offered)
    {
        foreach (var (name, _) in fields.Where(field => !offered.Contains($"field {path}.{field.Key} ", StringComparison.Ordinal)).ToList())
            fields.Remove(name);
    }

    private async Task InstallAsync(Node node, string commit, string program, string image)
    {
        var offered = await File.ReadAllTextAsync(Path.Combine(ReleasedCommit.Fixtures, commit, "interface.txt"), Cancellation);
        await nodes.WriteConfigurationAsync(node, change: file =>
        {
            var spec = file["spec"]!.AsObject();
            file["apiVersion"] = CpctlApiGroup.Earlier;
            spec["images"]!["cpctl"] = image;
            RemoveLaterFields(spec, "ControlPlane.spec", offered);
            RemoveLaterFields(spec["images"]!.AsObject(), "ControlPlane.spec.images", offered);
        });
        await node.CopyInAsync(program, Released, Cancellation);

        // The released commits take this file of the kubelet's package for another installation.
        await node.BashAsync(
            $"rm -f /etc/kubernetes/manifests/.kubelet-keep && chmod +x {Released} && {Released} bootstrap --config {ControlPlaneFile.Path}"
        );
    }

    /// <summary>Upgrades the cluster to the current cpctl by changing only spec.images.cpctl, and waits for the rollout.</summary>
    private async Task UpgradeAsync(Node node)
    {
        var image = nodes.Toolchain.CpctlImage!.Name;
        await new ControlPlaneEdit(node).PatchAsync(new JsonObject { ["images"] = new JsonObject { ["cpctl"] = image } }, Cancellation);
        await Eventually.HoldsAsync("today's operator has proved today's image", Limit, async () =>
        {
            var controlPlane = await node.ControlPlaneAsync();
            var status = controlPlane["status"];
            return
                (string?)status?["cpctlImage"] == image
                && (long?)status["provenGeneration"] == (long?)controlPlane["metadata"]!["generation"]
                ? null
                : $"{status?["conditions"]}";
        });
        await ControlPlaneHealth.IsWholeAsync([node]);
    }
}
