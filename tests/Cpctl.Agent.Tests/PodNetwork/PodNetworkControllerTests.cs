using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.PodNetwork;

/// <summary>When the agent installs the pod network, leaves it alone and removes it.</summary>
[Trait("Category", "Unit")]
public sealed class PodNetworkControllerTests : IDisposable
{
    private readonly TestMachine _machine = new();
    private readonly FakeKubernetes _api = new();
    private readonly Informer<KubeNode> _nodes;
    private readonly PodNetworkController _controller;
    private ControlPlaneSpec? _committed;

    public PodNetworkControllerTests()
    {
        _machine.Run("ip link add eth0 up type veth peer name other; ip link set other up; ip addr add 10.0.1.10/24 dev eth0");
        _machine.WaitForLink();
        _api.Put(ResourceTypes.Nodes, TestMachine.Node("a", "10.0.1.10", "10.244.0.0/24"));
        _api.Put(ResourceTypes.Nodes, TestMachine.Node("b", "10.0.1.11", "10.244.1.0/24"));
        _nodes = new(_api, ResourceTypes.Nodes, new InformerOptions(), TimeProvider.System, NullLogger.Instance);
        _controller = new(
            _machine.Paths,
            TestMachine.Identity("a", "10.0.1.10"),
            _nodes,
            _machine.Setup,
            () => _committed,
            TimeProvider.System
        )
        {
            Links = _machine.Links,
        };
    }

    private string Routes => _machine.Run("ip route show proto 163 | cut -d' ' -f1");

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task RoundAsync_NodesAreNotKnownYet_KeepsTheRoutes()
    {
        _machine.Run("ip route add 10.244.7.0/24 via 10.0.1.17 proto 163");

        await RoundAsync("podNetwork: {}");
        Assert.Equal("10.244.7.0/24", Routes);

        await ListNodesAsync();
        await RoundAsync("podNetwork: {}");
        Assert.Equal("10.244.1.0/24", Routes);
    }

    [Fact]
    public async Task RoundAsync_FieldIsGone_RemovesTheNetworkOnceThatIsCommitted()
    {
        await ListNodesAsync();
        await RoundAsync("podNetwork: {}");

        _committed = new() { PodNetwork = new() };
        await RoundAsync("clusterName: a");
        Assert.Equal(("10.244.1.0/24", true), (Routes, _machine.Setup.IsInstalled));

        _committed = new();
        await RoundAsync("clusterName: a");
        Assert.Equal(("", false), (Routes, _machine.Setup.IsInstalled));
    }

    [Fact]
    public async Task RoundAsync_ForwardingIsOff_FailsOnceThereIsAPod()
    {
        TemporaryNode.Write(_machine.Paths.At("proc/sys/net/ipv4/ip_forward"), "0\n");
        await ListNodesAsync();
        await RoundAsync("podNetwork: {}");
        TemporaryNode.Write(Path.Combine(_machine.Paths.CniDataDirectory, CniConfiguration.Network, "10.244.0.2"));

        var failure = await Assert.ThrowsAsync<CpctlException>(() => RoundAsync("podNetwork: {}"));

        Assert.Equal("net.ipv4.ip_forward is 0", failure.Why);
    }

    [Theory]
    [InlineData("10-calico.conflist", false)]
    [InlineData("05-cilium.conflist", false)]
    [InlineData("10-calico.conflist.cilium_bak", true)]
    [InlineData("87-podman-bridge.conflist", true)]
    public async Task RoundAsync_AnotherConfiguration_InstallsOnlyIfContainerdWouldUseOurs(string file, bool expected)
    {
        TemporaryNode.Write(Path.Combine(_machine.Paths.CniConfigDirectory, file));
        await ListNodesAsync();

        await RoundAsync("podNetwork: {}");

        Assert.Equal(expected, _machine.Setup.IsInstalled);
    }

    [Theory]
    [InlineData("10.0.1.10", "10.244.0.0/24", true)]
    [InlineData("10.0.1.99", "10.244.0.0/24", false)]
    [InlineData("10.0.1.10", "", false)]
    public void IsRoutine_OnlyWithTheSameAddressesAndSubnets(string address, string subnet, bool expected) =>
        Assert.Equal(
            expected,
            PodNetworkController.IsRoutine(TestMachine.Node("a", address, subnet), TestMachine.Node("a", "10.0.1.10", "10.244.0.0/24"))
        );

    private Task<TimeSpan> RoundAsync(string settings)
    {
        TemporaryNode.Write(_machine.Paths.At(NodeSettings.FilePath), settings);
        return _controller.RoundAsync(Cancellation);
    }

    private async Task ListNodesAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var running = _nodes.RunAsync(stop.Token);
        await _nodes.WaitForSyncAsync(Cancellation);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
