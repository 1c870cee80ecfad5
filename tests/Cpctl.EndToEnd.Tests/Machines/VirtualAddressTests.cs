using System.Text.Json.Nodes;
using Cpctl.DevCluster.Failover;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Faults;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>
/// Installs clusters with a virtual IP instead of a load balancer. <see cref="FirstInstall.KillResumeTests"/> covers a single node with a
/// virtual IP, and `tools/dev bench endpoint` measures each fault.
/// </summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class VirtualAddressTests(FreshNodes nodes)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The maximum duration of a fault. Random durations let faults end before, during and after a failover of the virtual IP.
    /// </summary>
    private static readonly TimeSpan LongestFault = TimeSpan.FromSeconds(10);

    private Installer Installer => nodes.VirtualAddressInstaller;

    private string Address => Installer.VirtualAddress!;

    [Fact]
    public Task Faults_InRandomOrder_NeverTwoNodesAnswerForTheAddress() => nodes.WithNodesAsync(["vip1", "vip2", "vip3"], async all =>
        {
            await Installer.BootstrapAsync(all[0], cancellationToken: Cancellation);
            await Installer.JoinAsync(all[0], all[1..], cancellationToken: Cancellation);
            var options = new LoadOptions
            {
                EtcdWritesPerSecond = 10,
                EtcdWriters = 2,
                ApiRequestsPerSecond = 1,
            };
            await using var load = await ClusterLoad.StartAsync(all, Address, options, Cancellation);
            await using var monitor = new AddressMonitor(Address);
            var random = new Random(FaultSettings.Seed);
            Log.Progress.Say($"{FaultSettings.Rounds} faults, seed {FaultSettings.Seed}");

            for (var done = 0; done < FaultSettings.Rounds; )
            {
                // Hit the node that holds the virtual IP, and half of the time another node as well.
                var holder = await HolderAsync(all);
                var victims = all.Where(node => node != holder).OrderBy(_ => random.Next()).Take(random.Next(2)).Prepend(holder);
                var faults = await Task.WhenAll(victims.Select(victim => FailAsync(victim, all, random)));
                done += faults.Length;
                Log.Progress.Say($"{done}: {string.Join(", ", faults)}; {monitor.Moves} moves");
                Assert.Equal(0, monitor.Conflicts);
            }

            await ControlPlaneHealth.IsWholeAsync(all);
            var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
            Log.Progress.Say(
                $"{monitor.Answered} ARP requests answered by one node, {monitor.Conflicts} by two; {report.Acknowledged} writes"
            );
            NothingIsLost.In(report);
            Assert.Equal(0, monitor.Conflicts);
            Assert.NotEqual(0, monitor.Moves);
        });

    [Fact]
    public Task Address_OfAnotherNetworkMachineOrCluster_IsRefusedOrReported() => nodes.WithNodesAsync(["vip4", "stranger"], async all =>
        {
            var (node, stranger) = (all[0], all[1]);
            await IsRefusedAsync(node, "192.0.2.7", exitCode: 1, "192.0.2.7 is outside this machine's networks");
            await IsRefusedAsync(node, stranger.Address, exitCode: 3, await MacAsync(stranger));
            await Installer.BootstrapAsync(node, cancellationToken: Cancellation);
            await IsRefusedAsync(stranger, Address, exitCode: 3, $"a cluster is already served at {Address}:6443");

            await using var monitor = new AddressMonitor(Address);
            await stranger.BashAsync($"ip addr add {Address}/32 dev eth0");
            await StatusSaysAsync(node, $"another machine has {Address}: its MAC address is {await MacAsync(stranger)}");
            Assert.NotEqual(0, monitor.Conflicts);

            await stranger.BashAsync($"ip addr del {Address}/32 dev eth0");
            await StatusSaysAsync(node, "health: healthy");
            await StatusSaysAsync(node, $"virtual address: on {node.Name}");

            await new ControlPlaneEdit(node).SetAsync("virtualIP", "interface", "eth9", Cancellation);
            await StatusSaysAsync(node, "spec.virtualIP does not fit this node: this machine has no interface eth9");
            Assert.Equal([node], await AddressHolders.OfAsync(Address, [node], Cancellation));
        });

    [Fact]
    public Task Etcd_StaysFull_TheAddressStaysToo() => nodes.WithNodesAsync(["vip5"], async all =>
        {
            await Installer.BootstrapAsync(all[0], file => file["spec"]!["etcd"]!["quotaBackendBytes"] = FullNode.Quota, Cancellation);

            await FullNode.StaysFullAsync(all[0]);

            Assert.Equal(all, await AddressHolders.OfAsync(Address, all, Cancellation));
        });

    /// <summary>
    /// Applies a random fault to a node for a random time. Only one in sixteen kills processes, because the kubelet's restart back-off
    /// grows.
    /// </summary>
    private static async Task<string> FailAsync(Node victim, Node[] all, Random random)
    {
        var faults = random.Next(16) == 0 ? NodeFault.Restarting : NodeFault.Passing;
        var (fault, duration) = (faults[random.Next(faults.Count)], LongestFault * random.NextDouble());
        Node[] others = [.. all.Except([victim])];
        await fault.BeginAsync(victim, others);
        await Task.Delay(duration, TimeProvider.System, Cancellation);
        await fault.EndAsync(victim, others);
        return $"{victim.Name} {fault.Name} {duration.TotalSeconds:0.0} s";
    }

    private async Task<Node> HolderAsync(Node[] all)
    {
        IReadOnlyList<Node> holders = [];
        await Eventually.HoldsAsync("a node has the virtual address", Limit, async () =>
            (holders = await AddressHolders.OfAsync(Address, all, Cancellation)).Count == 0 ? "none has it" : null
        );
        return holders[0];
    }

    private async Task IsRefusedAsync(Node node, string address, int exitCode, string reason)
    {
        await nodes.WriteConfigurationAsync(node, $"{address}:6443", file =>
            file["spec"]!["virtualIP"] = new JsonObject { ["address"] = address }
        );
        var result = await node.CpctlAsync("bootstrap", "--config", ControlPlaneFile.Path);
        Log.Progress.Say(result.Error);
        result.FailsWith(exitCode, reason);
        Assert.False(await InstalledNodes.IsInstalledAsync(node, Cancellation));
    }

    private static async Task<string> MacAsync(Node node) => (await node.BashAsync("cat /sys/class/net/eth0/address")).Trim();

    private static Task StatusSaysAsync(Node node, string text) =>
        Eventually.ContainsAsync($"the status says {text}", Limit, text, async () => (await node.CpctlAsync("status")).Output);
}
