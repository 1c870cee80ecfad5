using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>A machine with Debian's cloud-init boots with the user data that cpctl prints.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class FirstBootTests(FreshNodes nodes)
{
    private const string Seed = "/var/lib/cloud/seed/nocloud";

    /// <summary>
    /// cloud-init reads only the seed folder, so it asks no metadata address and searches no disk. It runs only the modules that the user
    /// data needs: others resize disks, and a node sees those of this machine.
    /// </summary>
    private const string OnlyTheSeed = """
        datasource_list: [NoCloud]
        datasource: {NoCloud: {fs_label: null}}
        network: {config: disabled}
        cloud_init_modules: [write-files]
        cloud_config_modules: [runcmd]
        cloud_final_modules: [scripts-user]

        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public Task UserData_WithAnExpiredTokenAndThenAValidOne_AdmitsOneWorkerToItsPool() => nodes.WithNodesAsync(["cp1", "w1"], async all =>
        {
            var (first, worker) = (all[0], all[1]);
            await nodes.AddLoadBalancerAsync();
            await Task.WhenAll(nodes.Installer.BootstrapAsync(first, cancellationToken: Cancellation), InstallCloudInitAsync(worker));
            var pool = new TestPool(first, "gpu");
            await pool.ApplyAsync("labels: {example.com/accelerator: a100}");

            await BootAsync(worker, "first", await UserDataAsync(first, "--ttl", "1s"));
            await Eventually.HoldsAsync("the join gives up", Limit, async () =>
                await worker.BashAsync("systemctl show --value --property=ActiveState cpctl-join") is not "failed\n" and var state
                    ? state
                    : null
            );
            Assert.Contains("it is wrong, expired or already used", await JournalAsync(worker), StringComparison.Ordinal);
            await worker.BashAsync("test ! -e /etc/kubernetes/kubelet.conf");

            await BootAsync(worker, "second", await UserDataAsync(first));
            await Eventually.HoldsAsync("the join has ended and removed its token", Limit, async () =>
                await JournalAsync(worker) is var log
                && log.Contains("is now a worker", StringComparison.Ordinal)
                && (await worker.ExecAsync(["test", "-e", "/etc/cpctl-join.token"], cancellationToken: Cancellation)).ExitCode == 1
                    ? null
                    : log
            );
            Log.Progress.Say(await JournalAsync(worker));
            await pool.SaysAsync("AsExpected", nodes: 1);
            await first.KubectlAsync("wait --for=condition=Ready node --selector=example.com/accelerator=a100 --timeout=120s");
            Assert.Matches("worker +.* +1 of 1 +user data for NodePool gpu", (await first.CpctlAsync("token", "list")).Output);
            Assert.Matches("status: done[^$]*DataSourceNoCloud .seed=/var/lib/cloud", await worker.BashAsync("cloud-init status --long"));
        });

    private static Task<string> JournalAsync(Node node) => node.BashAsync("journalctl --output=cat --unit=cpctl-join");

    private static async Task<string> UserDataAsync(Node first, params string[] options)
    {
        var printed = (await first.CpctlAsync(["node", "userdata", "--pool", "gpu", "--format", "cloud-init", .. options])).EnsureSuccess();
        Log.Progress.Say(printed.Error);
        return printed.Output;
    }

    private static async Task InstallCloudInitAsync(Node node)
    {
        await node.WriteFileAsync("/etc/cloud/cloud.cfg.d/99-only-the-seed.cfg", OnlyTheSeed, Cancellation);
        await DebianPackages.InstallAsync(node, "cloud-init");
    }

    /// <summary>Boots the node as a new instance, so that cloud-init reads the user data.</summary>
    private static async Task BootAsync(Node node, string instance, string userData)
    {
        await node.WriteFileAsync($"{Seed}/user-data", userData, Cancellation);
        await node.WriteFileAsync($"{Seed}/meta-data", $"instance-id: {instance}\n", Cancellation);
        await node.BashAsync($"cloud-init schema --config-file {Seed}/user-data");

        // The unit of an earlier instance would start with that instance's token.
        await node.BashAsync("rm -f /etc/cpctl-join.token");
        await node.RestartAsync(Cancellation);
    }
}
