using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>
/// A control-plane node and a worker get another patch release of the kubelet from an image, and keep it when the next image does not work.
/// No container restarts.
/// </summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
[Trait("Matrix", "Representative")]
public sealed class KubeletImageBuilderTests(SharedCluster cluster)
{
    private const string Pool = "brought";
    private const string Broken = "cpctl.local/broken-kubelet";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    private Node First => cluster.Nodes[0];

    [Fact]
    public async Task KubeletFromAnImage_ReplacesThatOfThePackageAndGoesBackWhenItFails()
    {
        var member = cluster.Nodes[2];
        var worker = await cluster.AddAsync("w3");
        var own = (await First.BashAsync("kubelet --version")).Trim().Split(' ')[^1];
        var next = own[..^1] + (own[^1] == '9' ? '8' : (char)(own[^1] + 1));
        try
        {
            await cluster.Installer.JoinAsync(First, [worker], worker: true, TestContext.Current.CancellationToken);
            await First.KubectlAsync("wait --for=condition=Ready node/w3 --timeout=120s");
            foreach (var node in new[] { member, worker })
            {
                await LoadAsync(node, $"cpctl.local/kubelet:{next}", $"s/{own.Replace(".", "\\.", StringComparison.Ordinal)}/{next}/g");
                // It answers to --version, and knows none of the flags that it is given.
                await LoadAsync(node, $"{Broken}:{own}", "s/hostname-override/hostname-0verride/g");
            }

            await cluster.Edit().PatchAsync(RolloutSteps.Impatient([]), TestContext.Current.CancellationToken);
            var processes = await member.BashAsync("pgrep -x 'etcd|kube-apiserver'");
            await UseAsync($"cpctl.local/kubelet:{next}");
            await AssignAsync(member, Pool);
            await AssignAsync(worker, Pool);
            await HaveAsync([member, worker], next);
            await SaysAsync("AsExpected");
            Assert.Contains(
                $"cpctl.local/kubelet:{next}",
                (await First.CpctlAsync("node", "describe", "w3")).Output,
                StringComparison.Ordinal
            );

            await UseAsync($"{Broken}:{own}");
            await SaysAsync("KubeletFailed");
            await HaveAsync([member, worker], next);
            Assert.Equal(processes, await member.BashAsync("pgrep -x 'etcd|kube-apiserver'"));

            await UseAsync($"cpctl.local/kubelet:{next}");
            await SaysAsync("AsExpected");
            await AssignAsync(worker, "--none");
            await AssignAsync(member, "--none");
            await HaveAsync([member, worker], own);
            await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
            Assert.Equal(processes, await member.BashAsync("pgrep -x 'etcd|kube-apiserver'"));
        }
        finally
        {
            await Evidence.KeepAsync(worker);
            await cluster.Edit().PatchAsync(RolloutSteps.Patient([]), CancellationToken.None);
            await AssignAsync(member, "--none");
            await HaveAsync([member], own);
            await cluster.RemoveAsync(worker);
            await First.KubectlAsync($"delete node/w3 controlplanenode/w3 nodepool/{Pool} --ignore-not-found");
        }
    }

    /// <summary>Builds an image from the node's own kubelet, patched by a sed expression, and loads it on the node.</summary>
    private static async Task LoadAsync(Node node, string image, string change)
    {
        await node.BashAsync($"LC_ALL=C sed '{change}' $(command -v kubelet) > /tmp/kubelet && chmod +x /tmp/kubelet");
        foreach (
            var arguments in new[]
            {
                new[] { "images", "build-kubelet", "--image", image, "/tmp/kubelet", "/tmp/kubelet.tar" },
                ["images", "load", "/tmp/kubelet.tar"],
            }
        )
        {
            var run = await node.CpctlAsync(arguments);
            Assert.True(run.ExitCode == 0, run.Output + run.Error);
        }

        await node.BashAsync("rm /tmp/kubelet /tmp/kubelet.tar");
    }

    private Task UseAsync(string image) =>
        First.ApplyAsync(
            $$"""
            apiVersion: cpctl.dev/v1beta1
            kind: NodePool
            metadata: {name: {{Pool}}}
            spec:
              kubelet:
                source: {type: Image, image: "{{image}}"}
            """
        );

    private async Task AssignAsync(Node node, string pool)
    {
        var run = await First.CpctlAsync("node", "pool", node.Name, pool);
        Assert.True(run.ExitCode == 0, run.Error);
    }

    /// <summary>Waits until each Node is Ready and reports the given kubelet version.</summary>
    private async Task HaveAsync(Node[] nodes, string version)
    {
        foreach (var node in nodes)
        {
            await Eventually.HoldsAsync($"{node.Name} has kubelet {version}", Limit, async () =>
            {
                var found = await First.KubectlAsync(
                    $"get node {node.Name} -o jsonpath='{{.status.nodeInfo.kubeletVersion}} {{.status.conditions[?(@.type==\"Ready\")].status}}'"
                );
                return found.Trim() == $"{version} True" ? null : found;
            });
        }
    }

    private Task SaysAsync(string reason) => Eventually.HoldsAsync($"the pool says {reason}", Limit, async () =>
        {
            var found = await First.KubectlAsync(
                $"get nodepool {Pool} -o jsonpath='{{.status.conditions[0].reason}} {{.status.conditions[0].message}}'"
            );
            return found.StartsWith(reason + " ", StringComparison.Ordinal) ? null : found;
        });
}
