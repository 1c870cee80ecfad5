using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>On a worker node, the agent manages the kubelet and its certificate, and no control-plane component runs.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
public sealed class WorkerTests(SharedCluster cluster)
{
    [Fact]
    public async Task Worker_JoinsAndLeaves_HoldsNothingOfTheCluster()
    {
        var worker = await cluster.AddAsync("w1", NodeSystem.Default);
        var first = cluster.Nodes[0];
        try
        {
            await JoinWithAnotherCgroupDriverAsync(first, worker);
            await first.KubectlAsync("wait --for=condition=Ready node/w1 --timeout=120s");
            await Eventually.HoldsAsync("the worker knows every API server", TimeSpan.FromMinutes(1), async () =>
            {
                var known = await worker.BashAsync("cat /var/lib/cpctl/api-servers");
                return cluster.Nodes.All(node => known.Contains($"//{node.Address}:", StringComparison.Ordinal)) ? null : known;
            });

            Assert.Equal(
                "",
                (
                    await worker.BashAsync(
                        "find / -xdev \\( -name 'ca.key' -o -name 'sa.key' -o -name signers.json -o -name admin.conf \\) 2>/dev/null || true"
                    )
                ).Trim()
            );
            Assert.Equal("", (await worker.BashAsync("pgrep -x 'etcd|kube-apiserver|kube-scheduler' || true")).Trim());

            var reset = await worker.CpctlAsync("reset", "--yes");
            Assert.True(reset.ExitCode == 0, reset.Error);
            Assert.Equal("", (await worker.BashAsync("pgrep -x kubelet || true")).Trim());
        }
        finally
        {
            await Evidence.KeepAsync(worker);
            await cluster.RemoveAsync(worker);
            await first.KubectlAsync("delete node/w1 controlplanenode/w1 --ignore-not-found");
        }
    }

    /// <summary>The cluster's kubelets use cgroupfs; this machine's containerd uses the systemd driver until it is fixed.</summary>
    private async Task JoinWithAnotherCgroupDriverAsync(Node first, Node worker)
    {
        var line = JoinCommandLine.Parse((await first.CpctlAsync("token", "create", "--worker")).EnsureSuccess().Output);
        string[] join = ["join", cluster.Endpoint, "--token", line.Token, "--ca-cert-hash", line.AuthorityHash, "--worker"];

        var refused = await worker.CpctlAsync(join);

        refused.FailsWith(1, "Set SystemdCgroup = false");
        await worker.BashAsync("sed -i 's/SystemdCgroup = true/SystemdCgroup = false/' /etc/containerd/config.toml");
        await worker.Services.RestartAsync(NodeServices.Containerd, TestContext.Current.CancellationToken);
        (await worker.CpctlAsync(join)).EnsureSuccess();
    }
}
