using System.Text.Json.Nodes;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Recovery;

namespace Cpctl.EndToEnd.Tests.Images;

/// <summary>Tests cpctl's error messages when an image registry refuses a pull, fails, or sends wrong content.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class RegistryFaultTests(FreshNodes nodes)
{
    private const string Hosts = ImageRegistry.MirrorFolder + "/hosts.toml";

    /// <summary>A shell command that sets $layer to the registry's largest blob, which is a layer of a component's image.</summary>
    private const string Layer =
        "layer=$(find /var/lib/registry -path '*/blobs/*' -name data -printf '%s %p\\n' | sort -rn | head -1 | cut -d' ' -f2)";

    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task Pull_RegistryWithAFault_SaysWhichAndWorksAfterwards()
    {
        using var cluster = new RegistryCluster(nodes.Toolchain);
        await cluster.RunAsync(async () =>
        {
            var node = await cluster.AddNodeAsync("cp1");
            var file = ControlPlaneFile.Create(nodes.Toolchain, node.Address + ":6443");
            file["spec"]!["registries"] = new JsonArray(await cluster.Registry.SettingsAsync(Cancellation));
            await node.WriteFileAsync(ControlPlaneFile.Path, ControlPlaneFile.Text(file), Cancellation);

            await PullFailsAsync(node, null, "refuses access");
            await node.WriteFileAsync("/root/wrong.json", ImageRegistry.Credentials("wrong"), Cancellation);
            await PullFailsAsync(node, "/root/wrong.json", "those in /root/wrong.json were refused");

            foreach (
                var (status, said) in new[]
                {
                    ("429 Too Many Requests", "limits how often"),
                    ("500 Internal Server Error", "the registry does not work"),
                }
            )
            {
                await AnswerAsync(node, status);
                await PullFailsAsync(node, ImageRegistry.CredentialsPath, said);
            }

            // Without the file that it found there, cpctl writes its own again.
            await node.BashAsync($"rm {Hosts}");
            await cluster.Registry.ShellAsync(
                $"{Layer}; cp $layer /tmp/layer; printf wrong | dd of=$layer bs=1 seek=5000 conv=notrunc",
                Cancellation
            );
            await PullFailsAsync(node, ImageRegistry.CredentialsPath, "unexpected commit digest");
            await cluster.Registry.ShellAsync(
                $"{Layer}; cp /tmp/layer $layer; truncate -s 1000000 $layer; echo $layer > /tmp/name",
                Cancellation
            );
            await PullFailsAsync(node, ImageRegistry.CredentialsPath, "sends damaged content");
            await cluster.Registry.ShellAsync("cp /tmp/layer $(cat /tmp/name)", Cancellation);

            await OnSmallDiskAsync(node, () => PullFailsAsync(node, ImageRegistry.CredentialsPath, "disk is full"));
            await PullAsync(node, ImageRegistry.CredentialsPath, fails: false);
        });
    }

    [Fact]
    public async Task Rollout_ImageIsMissingOrRefused_StopsNothing_AndARestorePullsWithTheNewCredentials()
    {
        using var cluster = new RegistryCluster(nodes.Toolchain);
        await cluster.RunAsync(async () =>
        {
            var node = await cluster.AddNodeAsync("cp1");
            await cluster.Installer.BootstrapAsync(node, cancellationToken: Cancellation);
            await AllPodsRunAsync(node);
            var edit = new ControlPlaneEdit(node);
            var before = (await edit.RevisionsAsync(Cancellation)).Single().Current!.Value;
            var running = await ContainersAsync(node);
            var later = nodes.Toolchain.CpctlImage! with { Name = $"{ImageNames.Repository}/cpctl:later" };

            await edit.PatchAsync(new JsonObject { ["images"] = new JsonObject { ["cpctl"] = later.Name } }, Cancellation);
            await SaysAsync(node, "the registry does not have it");
            await cluster.Registry.SetPasswordAsync("changed", Cancellation);
            await SaysAsync(node, "the registry refuses access");
            Assert.Equal(running, await ContainersAsync(node));

            await node.ApplyAsync(
                "apiVersion: v1\nkind: Secret\ntype: kubernetes.io/dockerconfigjson\nmetadata: {name: registry-credentials, namespace: cpctl-system}\n"
                    + $"stringData: {{.dockerconfigjson: '{ImageRegistry.Credentials("changed")}'}}"
            );
            await SaysAsync(node, "the registry does not have it");
            await cluster.Registry.PushAsync([later], "changed", Cancellation);
            await edit.WaitForRolloutAsync(before, Soon, Cancellation);

            await RestoresAsync(node, await cluster.AddNodeAsync("cp2"));
        });
    }

    /// <summary>Restores a node's bundle on a machine that has neither images nor credentials.</summary>
    private static async Task RestoresAsync(Node lost, Node fresh)
    {
        await CarriedFiles.CarryBundleAsync(lost, fresh);
        await lost.KillAsync(Cancellation);

        var restore = await fresh.CpctlAsync("restore", CarriedFiles.Bundle, "--identity", CarriedFiles.Key, "--yes");

        Log.Progress.Say(restore.EnsureSuccess().Error);
        await ControlPlaneHealth.IsWholeAsync([fresh]);
    }

    /// <summary>Waits for the add-ons too, which start after bootstrap has ended.</summary>
    private static async Task AllPodsRunAsync(Node node)
    {
        await ControlPlaneHealth.IsWholeAsync([node]);
        foreach (var app in new[] { "kube-proxy", "kube-dns" })
        {
            await Eventually.HoldsAsync($"{app} runs", Soon, async () =>
            {
                var pods = await node.ListAsync("pods", "kube-system", $"k8s-app={app}");
                var phases = pods.Where(pod => pod["spec"]!["nodeName"] is not null).Select(pod => $"{pod["status"]?["phase"]}");
                var found = string.Join(", ", phases.Distinct(StringComparer.Ordinal));
                return found == "Running" ? null : $"its pods are: {found}";
            });
        }
    }

    private static async Task PullFailsAsync(Node node, string? credentials, string reason) =>
        Assert.Contains(reason, await PullAsync(node, credentials, fails: true), StringComparison.Ordinal);

    private static async Task<string> PullAsync(Node node, string? credentials, bool fails)
    {
        string[] file = credentials is null ? [] : ["--credentials", credentials];
        var pull = await node.CpctlAsync(["images", "pull", "--config", ControlPlaneFile.Path, .. file]);
        Assert.True(pull.ExitCode == (fails ? 1 : 0), pull.Output + pull.Error);
        return pull.Error;
    }

    /// <summary>Makes a fake registry on the node answer every request with the given HTTP status.</summary>
    private static async Task AnswerAsync(Node node, string status)
    {
        await node.WriteFileAsync(
            "/root/answer",
            $"""
            #!/bin/bash
            while read -r line && [ "$line" != $'\r' ]; do :; done
            printf 'HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'
            """,
            Cancellation
        );
        await node.BashAsync(
            $"""
            chmod +x /root/answer
            pgrep socat || systemd-run --quiet socat TCP-LISTEN:5000,fork,reuseaddr EXEC:/root/answer
            for i in $(seq 100); do ss -ltn | grep -q :5000 && break; sleep 0.1; done
            printf 'server = "http://127.0.0.1:5000"\n[host."http://127.0.0.1:5000"]\n' > {Hosts}
            """
        );
    }

    private static async Task OnSmallDiskAsync(Node node, Func<Task> test)
    {
        await node.BashAsync("systemctl stop containerd; mount -t tmpfs -o size=60m small /var/lib/containerd; systemctl start containerd");
        await node.WaitForContainerdAsync(Cancellation);
        await test();
        await node.BashAsync("systemctl stop containerd; umount /var/lib/containerd; systemctl start containerd");
        await node.WaitForContainerdAsync(Cancellation);
    }

    private static Task SaysAsync(Node node, string text) =>
        Eventually.ContainsAsync($"the node says '{text}'", Soon, text, async () =>
            (await node.GetAsync("controlplanenodes", node.Name))["status"]!.ToJsonString()
        );

    private static Task<string> ContainersAsync(Node node) => node.BashAsync("ctr -n k8s.io tasks ls -q | sort");
}
