using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Tests failures while machines are configured, drained and upgraded, on one control-plane node and two workers.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class MachineFaultTests(FreshNodes nodes)
{
    private const string Good = """
        machine:
          files: [{path: /etc/motd, content: "good\n"}]
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public Task Configuration_ThatBreaksTheNodeOrDrifts_GoesBackAndReachesNoOther() =>
        WithPoolAsync(
            async (first, workers, pool) =>
            {
                await FailsAsync("machine: {sysctls: {net.core.misspelt: '1'}}", "the kernel has no parameter net.core.misspelt");
                await FailsAsync("machine: {containerd: {config: 'root = 7'}}", "containerd.service does not start");
                await FailsAsync("machine: {containerd: {sandboxImage: cpctl.local/missing:1}}", "the kubelet does not start a new pod");
                // After the boot, neither a kubelet nor an agent runs: the machine must go back and reboot by itself.
                await FailsAsync(
                    """
                    machine:
                      files: [{path: /etc/kernel-arguments, content: wrong, reboot: true}]
                      units: [{name: kubelet.service, dropIns: {90-locked-out.conf: "[Service]\nExecStartPre=/bin/test -e /run/first-boot\n"}}]
                    """,
                    "its agent did not answer"
                );
                await workers[0].BashAsync("test ! -e /run/first-boot && test ! -e /etc/kernel-arguments");

                await pool.ApplyAsync($"drift: Report\n{Good}");
                await pool.SaysAsync("AsExpected", nodes: 2);
                await workers[1].BashAsync("systemd-run --unit vandal sh -c 'while sleep 1; do date > /etc/motd; done'");
                Assert.Contains("/etc/motd has other content", await pool.SaysAsync("Drifted", nodes: 2), StringComparison.Ordinal);

                await pool.ApplyAsync(Good);
                await DescribesAsync(first, workers[1], "drift was corrected at");
                await workers[1].BashAsync("systemctl stop vandal");
                await Eventually.HoldsAsync("the drift is corrected", Limit, async () =>
                    await workers[1].BashAsync("cat /etc/motd") is not "good\n" and var text ? text : null
                );

                async Task FailsAsync(string spec, string reason)
                {
                    await workers[0].BashAsync("touch /run/first-boot");
                    await pool.ApplyAsync(spec);
                    Assert.Contains(reason, await pool.SaysAsync("MachineFailed", nodes: 2), StringComparison.Ordinal);
                    await DescribesAsync(first, workers[0], "its machine configuration is Failed");
                    await workers[0].BashAsync("systemctl is-active containerd && systemctl is-active kubelet");
                    await workers[1].BashAsync("test ! -e /var/lib/cpctl/machine/request.json");
                }
            }
        );

    [Fact]
    public Task KubeletPackage_WhileABudgetAllowsNoEviction_WaitsAndThenUpgradesEachNode() =>
        WithPoolAsync(
            async (first, workers, pool) =>
            {
                var version = (string)(await first.ControlPlaneAsync())["spec"]!["version"]!;
                foreach (var worker in workers)
                    await InstallOtherPackageAsync(worker, version[1..]);
                await first.KubectlAsync($"cordon {first.Name} {workers[1].Name}");
                await first.KubectlAsync($"create deployment guarded --image={SharedCluster.PauseImage}");
                await first.KubectlAsync("create poddisruptionbudget guarded --selector=app=guarded --min-available=1");
                await first.KubectlAsync("wait --for=condition=Available deployment/guarded --timeout=120s");
                await first.KubectlAsync($"uncordon {first.Name} {workers[1].Name}");

                await pool.ApplyAsync("kubelet: {source: {type: Package}}\ndrain: {kubeletUpgrades: Always, timeout: 10s}");

                Assert.Contains(
                    "is held by its PodDisruptionBudget",
                    await pool.SaysAsync("DrainBlocked", nodes: 2),
                    StringComparison.Ordinal
                );
                Assert.DoesNotContain(version, await workers[0].BashAsync("kubelet --version"), StringComparison.Ordinal);

                await first.KubectlAsync("scale deployment guarded --replicas=2");

                await pool.SaysAsync("AsExpected", nodes: 2);
                foreach (var worker in workers)
                {
                    Assert.Equal(version, (string?)(await first.GetAsync("nodes", worker.Name))["status"]!["nodeInfo"]!["kubeletVersion"]);
                    Assert.Equal("kubelet\n", await worker.BashAsync("apt-mark showhold"));
                }

                Assert.DoesNotContain(await first.ListAsync("pods", "default"), pod =>
                    (string?)pod["spec"]!["nodeName"] == workers[1].Name
                );
            }
        );

    /// <summary>
    /// Creates a package repository on the node with the kubelet's own and another patch version, and installs the other one.
    /// </summary>
    private static Task<string> InstallOtherPackageAsync(Node node, string release) =>
        node.BashAsync(
            $$"""
            set -e; mkdir -p /srv/packages /tmp/package/{DEBIAN,usr/bin}; cd /srv/packages
            for version in {{release}} {{release[..^1]}}{{(release[^1] == '1' ? 0 : 1)}}; do
              LC_ALL=C sed "s/v{{release.Replace(
                ".",
                "\\.",
                StringComparison.Ordinal
            )}}/v$version/g" /opt/kubernetes/kubelet > /tmp/package/usr/bin/kubelet
              chmod +x /tmp/package/usr/bin/kubelet
              printf 'Package: kubelet\nVersion: %s-1.1\nArchitecture: all\nMaintainer: nobody\nDescription: kubelet\n' $version |
                tee /tmp/package/DEBIAN/control >> Packages
              dpkg-deb -Znone --build /tmp/package $version.deb
              printf 'Filename: ./%s.deb\nSize: %s\nSHA256: %.64s\n\n' $version $(stat -c %s $version.deb) "$(sha256sum $version.deb)" >> Packages
            done
            rm -f /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/srv/packages ./' > /etc/apt/sources.list
            dpkg --install $version.deb; systemctl restart kubelet
            """
        );

    private static Task DescribesAsync(Node from, Node node, string text) =>
        Eventually.ContainsAsync($"{node.Name}: {text}", Limit, text, async () =>
            (await from.CpctlAsync("node", "describe", node.Name)).Output
        );

    private Task WithPoolAsync(Func<Node, Node[], TestPool, Task> test) => nodes.WithNodesAsync(["cp1", "w1", "w2"], async all =>
        {
            await nodes.AddLoadBalancerAsync();
            await nodes.Installer.BootstrapAsync(
                all[0],
                file => file["spec"]!["rollout"] = new JsonObject { ["verifyTimeout"] = "60s" },
                Cancellation
            );
            await nodes.Installer.JoinAsync(all[0], all[1..], worker: true, Cancellation);
            await all[0].KubectlAsync("wait --for=condition=Ready nodes --all --timeout=120s");
            var pool = new TestPool(all[0], "workers");
            await pool.ApplyAsync("maxUnavailable: 1");
            foreach (var worker in all[1..])
                await pool.AddAsync(worker);
            await test(all[0], all[1..], pool);
        });
}
