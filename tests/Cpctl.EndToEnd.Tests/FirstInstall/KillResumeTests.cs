using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;

namespace Cpctl.EndToEnd.Tests.FirstInstall;

/// <summary>
/// `cpctl bootstrap` is killed in every phase, and finishes when it is run again. A client that writes throughout, with ordinary retries,
/// loses no acknowledged write. It uses a virtual IP, which bootstrap holds first and the agent afterwards.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class KillResumeTests(FreshNodes nodes)
{
    private static readonly string[] Command = ["bootstrap", "--config", "/etc/cpctl/cluster.yaml"];

    [Fact]
    [Trait("Category", "Full")]
    public Task Bootstrap_KilledInEveryPhase_FinishesWithTheSameCommandAndLosesNoWrite() => nodes.WithNodeAsync("kill1", async node =>
        {
            var address = nodes.VirtualAddressInstaller.VirtualAddress!;
            await nodes.WriteConfigurationAsync(node, $"{address}:6443", file =>
                file["spec"]!["virtualIP"] = new JsonObject { ["address"] = address }
            );
            await StartWriterAsync(node);
            string[] phases = ["certificates", "kubelet", "etcd", "api-server", "objects", "agent", "revision", "hand-over"];
            foreach (var phase in phases)
                await node.KillAtAsync("bootstrap", phase, Command);

            var last = await node.CpctlAsync(Command);
            await node.BashAsync("touch /root/writer.stop");

            Assert.True(last.ExitCode == 0, last.Error);
            await ControlPlaneHealth.IsWholeAsync([node]);
            await IsKeptAsync(node);
            // Without this order, only the first shutdown of a machine hands anything over. Containers are units with
            // systemd's cgroup driver only, which this node has and the shared cluster has not.
            Assert.Contains(
                "cri-containerd-",
                await node.BashAsync("systemctl show --property=After cpctl-shutdown"),
                StringComparison.Ordinal
            );
        });

    [Fact]
    [Trait("Category", "Full")]
    public Task Bootstrap_PowerLostWhenTheTemporaryEtcdHasLeft_FinishesWithTheSameCommand() => nodes.WithNodeAsync("kill2", async node =>
        {
            const string manifest = "/etc/kubernetes/manifests/bootstrap-etcd.yaml";
            await nodes.WriteConfigurationAsync(node, $"{node.Address}:6443", _ => { });
            await node.BashAsync(
                $"cpctl {string.Join(' ', Command)} >/root/log 2>&1 & until [ -e {manifest} ]; do kill -0 $! || exit 1; sleep 0.02; done; "
                    + $"while [ -e {manifest} ]; do kill -0 $! || exit 1; sleep 0.02; done; pkill -STOP 'etcd|kube|cpctl'"
            );
            await node.PowerCycleAsync();
            await Eventually.EqualsAsync("containerd runs", TimeSpan.FromMinutes(1), "active\n", () =>
                node.BashAsync("systemctl is-active containerd || true")
            );

            var resumed = await node.CpctlAsync(Command);

            Assert.True(resumed.ExitCode == 0, resumed.Error);
            Assert.Contains("hand-over: done", resumed.Error, StringComparison.Ordinal);
            await ControlPlaneHealth.IsWholeAsync([node]);
        });

    /// <summary>Starts a curl loop that creates an object every 50 ms as the administrator, as soon as the API server answers.</summary>
    private static async Task StartWriterAsync(Node node)
    {
        await node.WriteFileAsync(
            "/root/writer",
            """
            for i in $(seq 3000); do grep -q client-certificate-data /etc/kubernetes/admin.conf 2>/dev/null && break; sleep 0.1; done
            value() { sed -n "s/.*$1: *\"\?\([^\" ]*\).*/\1/p" /etc/kubernetes/admin.conf | head -1; }
            value client-certificate-data | base64 -d > /root/w.crt; value client-key-data | base64 -d > /root/w.key
            server=$(value server); n=0
            while [ ! -e /root/writer.stop ]; do
              code=$(curl -s -m 5 -o /dev/null -w '%{http_code}' --cacert /etc/kubernetes/pki/ca.crt --cert /root/w.crt --key /root/w.key \
                -H 'Content-Type: application/json' -d "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"w-$n\"}}" $server/api/v1/namespaces/default/configmaps)
              case $code in 201) echo $n >> /root/acknowledged; n=$((n+1));; 409) n=$((n+1));; esac
              sleep 0.05
            done
            """,
            TestContext.Current.CancellationToken
        );
        await node.BashAsync("touch /root/acknowledged; setsid bash /root/writer >/root/writer.log 2>&1 &");
    }

    private static async Task IsKeptAsync(Node node)
    {
        var acknowledged = Lines(await node.ReadFileAsync("/root/acknowledged", TestContext.Current.CancellationToken));
        var kept = Lines(
            (await node.KubectlAsync("get configmaps -n default -o name")).Replace("configmap/w-", "", StringComparison.Ordinal)
        );
        Assert.True(
            acknowledged.Count > 20,
            string.Create(CultureInfo.InvariantCulture, $"only {acknowledged.Count} writes were acknowledged")
        );
        Assert.Empty(acknowledged.Except(kept, StringComparer.Ordinal));
    }

    private static HashSet<string> Lines(string text) => [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
}
