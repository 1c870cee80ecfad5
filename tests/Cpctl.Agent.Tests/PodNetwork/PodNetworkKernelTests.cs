using System.Text.Json.Nodes;
using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.PodNetwork;

/// <summary>
/// The real kernel and Debian's CNI plugins. Nodes 0 and 1 share a subnet. Node 2 is behind a router, which has no route to pods.
/// </summary>
[Trait("Category", "Unit")]
public sealed class PodNetworkKernelTests : IDisposable
{
    private const string Server = """
        import socket
        s = socket.create_server(("::", 7000), family=socket.AF_INET6, dualstack_ipv6=True)
        s.settimeout(60)
        print(flush=True)
        c, peer = s.accept()
        c.settimeout(60)
        c.makefile("rb").read()
        c.sendall(peer[0].replace("::ffff:", "").encode())
        """;

    private const string Client = """
        import socket, sys
        c = socket.create_connection((sys.argv[1], 7000), 60)
        c.sendall(bytes(100000))
        c.shutdown(socket.SHUT_WR)
        print(c.recv(99).decode())
        """;

    private readonly TestMachine _router = new();
    private readonly TestMachine[] _machines = [new(), new(), new()];
    private readonly TestMachine[] _pods = [new(), new(), new()];
    private readonly List<KubeNode> _nodes = [];

    public PodNetworkKernelTests()
    {
        _router.Run("cd /proc/sys/net; echo 1 > ipv4/ip_forward; echo 1 > ipv6/conf/all/forwarding");
        foreach (var subnet in new[] { 1, 2 })
        {
            _router.Run($"ip link add br{subnet} up type bridge mcast_snooping 0; ip addr add 10.0.{subnet}.1/24 dev br{subnet}");
            _router.Run($"ip addr add fd00:{subnet}::1/64 dev br{subnet}");
        }

        foreach (var (number, machine) in _machines.Index())
        {
            var subnet = number == 2 ? 2 : 1;
            var (four, six) = ($"10.0.{subnet}.1{number}", $"fd00:{subnet}::1{number}");
            _router.Run($"ip link add v{number} up master br{subnet} type veth peer name eth0 netns {machine.ProcessId}");
            machine.Run($"ip addr add {four}/24 dev eth0; ip addr add {six}/64 dev eth0; ip link set eth0 up");
            machine.Run($"ip route add default via 10.0.{subnet}.1; ip -6 route add default via fd00:{subnet}::1");
            machine.WaitForLink();
            _nodes.Add(TestMachine.Node($"n{number}", $"{four} {six}", $"10.244.{number}.0/24 fd00:244:0:1{number}::/64"));
        }
    }

    public void Dispose()
    {
        foreach (var machine in _pods.Concat(_machines))
            machine.Dispose();
        _router.Dispose();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task ApplyAsync_ThreeNodes_PodsTalkWithTheirOwnAddresses(bool isAlways, bool hasIPv6First)
    {
        foreach (var number in new[] { 0, 1, 2 })
        {
            await ApplyAsync(number, isAlways ? VxlanMode.Always : VxlanMode.CrossSubnet, hasIPv6First);
            StartPod(number);
        }

        Assert.Equal("10.244.0.2", SourceSeen(_pods[0], _pods[1], "10.244.1.2"));
        Assert.Equal("10.244.0.2", SourceSeen(_pods[0], _pods[2], "10.244.2.2"));
        Assert.Equal("fd00:244:0:11::2", SourceSeen(_pods[1], _pods[0], "fd00:244:0:10::2"));
        Assert.Equal("fd00:244:0:12::2", SourceSeen(_pods[2], _pods[0], "fd00:244:0:10::2"));
        Assert.Equal("10.244.0.1", SourceSeen(_machines[0], _pods[2], "10.244.2.2"));
        Assert.Equal("fd00:244:0:10::1", SourceSeen(_machines[0], _pods[2], "fd00:244:0:12::2"));
        Assert.Equal("10.0.1.10", SourceSeen(_pods[0], _router, "10.0.2.1"));
        Assert.Equal("fd00:1::10", SourceSeen(_pods[0], _router, "fd00:2::1"));
        Assert.Contains(isAlways ? "dev cni-cpctl" : "dev eth0", _machines[0].Run("ip route get 10.244.1.2"), StringComparison.Ordinal);
        Assert.Contains(hasIPv6First ? "mtu 1430" : "mtu 1450", _pods[0].Run("ip link show eth0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ip route flush proto 163; ip -6 route flush proto 163")]
    [InlineData("ip link del cni-cpctl")]
    [InlineData("ip link set cni-cpctl down")]
    [InlineData("nft flush ruleset")]
    public async Task ApplyAsync_AfterAnotherProgram_RestoresEverything(string damage)
    {
        await ApplyAsync(0);
        var before = State(0);

        _machines[0].Run(damage);
        await ApplyAsync(0);

        Assert.Equal(before, State(0));
    }

    [Theory]
    [InlineData("iptables-nft", "10.244.0.0/16", "10.244.0.2", "10.244.2.2")]
    [InlineData("ip6tables-nft", "fd00:244::/56", "fd00:244:0:10::2", "fd00:244:0:12::2")]
    public async Task ApplyAsync_DockerDropsForwarding_ExemptsPodsUntilRemoved(string iptables, string pods, string near, string far)
    {
        var machine = _machines[0];
        machine.Run($"{iptables} -N DOCKER-USER; {iptables} -A FORWARD -j DOCKER-USER; {iptables} -P FORWARD DROP");
        var before = machine.Run($"{iptables} -S");
        foreach (var number in new[] { 0, 2 })
        {
            await ApplyAsync(number);
            StartPod(number);
        }

        await ApplyAsync(0);

        const string accept = "-m comment --comment cpctl-pods -j ACCEPT";
        Assert.Equal(
            $"{before}\n-A FORWARD -s {pods} {accept}\n-A FORWARD -d {pods} {accept}",
            machine.Run($"{iptables} -S").Replace("\"", "", StringComparison.Ordinal)
        );
        Assert.Equal(far, SourceSeen(_pods[2], _pods[0], near));

        await machine.Setup.RemoveAsync(Cancellation);
        Assert.Equal(before, machine.Run($"{iptables} -S"));
    }

    [Fact]
    public async Task ApplyAsync_NodeMovesAndLeaves_TheTunnelFollowsAndGoes()
    {
        await ApplyAsync(0);

        _nodes[2].Status!.Addresses[0].Address = "10.0.2.99";
        await ApplyAsync(0);
        Assert.Equal("10.0.2.99", _machines[0].Run("bridge fdb show dev cni-cpctl | grep -o 'dst [^ ]*' | cut -c5-"));

        _nodes.RemoveAt(2);
        await ApplyAsync(0);
        Assert.DoesNotContain("cni-cpctl", _machines[0].Run("ip link"), StringComparison.Ordinal);

        _nodes.RemoveAt(1);
        await ApplyAsync(0);
        Assert.Empty(_machines[0].Run("ip route show proto 163; ip -6 route show proto 163"));
    }

    [Fact]
    public async Task ApplyAsync_OtherSubnet_StopsThePodsOfTheOldOne()
    {
        await ApplyAsync(0);
        StartPod(0);
        await ApplyAsync(0);
        Assert.Equal(["pod0"], _machines[0].Cri.Pods);

        _nodes[0].Spec!.PodCIDRs = ["10.244.9.0/24", "fd00:244:0:19::/64"];
        await ApplyAsync(0);

        Assert.Empty(_machines[0].Cri.Pods);
        Assert.Contains("saddr 10.244.9.0/24", State(0), StringComparison.Ordinal);
        Assert.Contains("10.244.9.0/24", Configuration(0), StringComparison.Ordinal);
    }

    [Fact]
    public async Task StopPodsAndRemoveAsync_StopsOnlyThisNetworksPods_AndLeavesNothing()
    {
        var machine = _machines[0];
        machine.Run("ip route add 10.244.77.0/24 via 10.0.1.1");
        var before = State(0);
        await ApplyAsync(0);
        StartPod(0);
        machine.Cri.Pods.Add("etcd");
        string? meanwhile = null;
        machine.Cri.Ending = _ =>
        {
            meanwhile = Configuration(0);
            _pods[0].Run("ip link del eth0");
        };

        await machine.Setup.StopPodsAndRemoveAsync(Cancellation);

        Assert.Equal(CniConfiguration.Closed, meanwhile);
        Assert.Equal(["etcd"], machine.Cri.Pods);
        Assert.Equal(before, State(0));
        Assert.Empty(Directory.GetFiles(machine.Paths.Root, "*", SearchOption.AllDirectories));
    }

    /// <summary>Sends several full packets, and returns the address from which the receiver got them.</summary>
    private static string SourceSeen(TestMachine from, TestMachine to, string address) =>
        from.Run($"{to.Enter} python3 -c '{Server}' | (read ready; python3 -c '{Client}' {address})");

    private Task ApplyAsync(int number, VxlanMode mode = VxlanMode.CrossSubnet, bool hasIPv6First = false)
    {
        var self = TestMachine.Identity($"n{number}", _nodes[number].Status!.Addresses[hasIPv6First ? 1 : 0].Address);
        var networking = new NetworkingSpec { PodSubnet = "10.244.0.0/16,fd00:244::/56" };
        var plan = PodNetworkPlan.Of(networking, mode, self, _nodes, _machines[number].Links())!;
        return _machines[number].Setup.ApplyAsync(plan, Cancellation);
    }

    /// <summary>Calls the configuration's first plugin as containerd does.</summary>
    private void StartPod(int number)
    {
        var list = JsonNode.Parse(Configuration(number))!;
        var plugin = list["plugins"]![0]!;
        plugin["name"] = list["name"]!.DeepClone();
        plugin["cniVersion"] = list["cniVersion"]!.DeepClone();
        plugin["ipam"]!["dataDir"] = _machines[number].Paths.At((string)plugin["ipam"]!["dataDir"]!);
        var pod = $"CNI_CONTAINERID=pod{number} CNI_NETNS=/proc/{_pods[number].ProcessId}/ns/net CNI_IFNAME=eth0";
        _machines[number].Run($"echo '{plugin.ToJsonString()}' | {pod} CNI_COMMAND=ADD CNI_PATH=/usr/lib/cni /usr/lib/cni/ptp");
        _machines[number].Cri.Pods.Add($"pod{number}");
    }

    private string Configuration(int number) => File.ReadAllText(CniConfiguration.FilePath(_machines[number].Paths));

    private string State(int number) =>
        _machines[number]
            .Run("(ip route; ip -6 route show proto 163; ip n show nud permanent; bridge fdb | sed -n /dst/p) | sort; nft list ruleset");
}
