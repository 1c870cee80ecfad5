using System.Net;
using System.Net.NetworkInformation;
using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.Tests.PodNetwork;

/// <summary>The plan of node a, which is in 192.0.2.0/24 and fd00:1::/64.</summary>
[Trait("Category", "Unit")]
public sealed class PodNetworkPlanTests
{
    private static readonly NetworkLink Link = new(
        "eth0",
        2,
        PhysicalAddress.None,
        [(IPAddress.Parse("192.0.2.10"), 24), (IPAddress.Parse("fd00:1::10"), 64)]
    )
    {
        Mtu = 9000,
    };

    private readonly KubeNode _own = TestMachine.Node("a", "192.0.2.10 fd00:1::10", "10.244.0.0/24 fd00:244::/64");

    [Theory]
    [InlineData("192.0.2.11", "10.244.1.0/24", false, "10.244.1.0/24 via 192.0.2.11")]
    [InlineData("192.0.2.11", "10.244.1.0/24", true, "10.244.1.0/24 tunnel 192.0.2.11")]
    [InlineData("198.51.100.1", "10.244.1.0/24", false, "10.244.1.0/24 tunnel 198.51.100.1")]
    [InlineData("192.0.2.11 fd00:1::11", "fd00:244:0:1::/64", false, "fd00:244:0:1::/64 via fd00:1::11")]
    [InlineData("192.0.2.11 fd00:2::11", "fd00:244:0:1::/64", false, "fd00:244:0:1::/64 tunnel 192.0.2.11")]
    [InlineData("192.0.2.11", "", false, null)]
    [InlineData("name", "10.244.1.0/24", false, null)]
    [InlineData("192.0.2.10", "10.244.1.0/24", false, null)]
    [InlineData("192.0.2.11", "0.0.0.0/0", false, null)]
    [InlineData("192.0.2.11", "10.96.0.0/24", false, null)]
    [InlineData("192.0.2.11", "10.244.0.128/25", false, null)]
    [InlineData("192.0.2.11", "10.244.0.0/20", false, null)]
    public void Of_AnotherNode_IsReachedAsItsAddressAllows(string addresses, string subnets, bool isAlways, string? expected)
    {
        var other = TestMachine.Node("b", addresses, subnets);
        (_own.Metadata.CreationTimestamp, other.Metadata.CreationTimestamp) = (DateTimeOffset.MinValue, DateTimeOffset.MaxValue);

        var plan = Plan("192.0.2.10", isAlways ? VxlanMode.Always : VxlanMode.CrossSubnet, other, _own)!;

        Assert.Equal(
            expected,
            plan.Peers.Select(peer => $"{peer.Subnet} {(peer.Tunnel is null ? "via" : "tunnel")} {peer.Node}").SingleOrDefault()
        );
    }

    [Fact]
    public void Of_ManyNodesOfBothFamilies_RoutesOnlySubnetsThatOverlapNoOlderOne()
    {
        var older = Enumerable.Range(1, 100).Select(at => FormattableString.Invariant($"10.244.{at * 2}.0/24 fd00:244:0:{at:x}::/64"));
        string[] subnets = [.. older, "10.244.76.128/25 fd00:244:0:8::/61", "10.244.198.0/23 fd00:244:0:5::/80", "10.244.77.0/24"];
        var others = subnets.Select(text => TestMachine.Node("b", "192.0.2.11", text));
        KubeNode[] nodes = [_own, .. others];
        foreach (var (at, node) in nodes.Index())
            node.Metadata.CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(at);

        var peers = Plan("192.0.2.10", VxlanMode.Always, nodes)!.Peers;

        Assert.Equal((201, "10.244.77.0/24"), (peers.Count, peers[^1].Subnet.ToString()));
    }

    [Theory]
    [InlineData("192.0.2.10", 8950)]
    [InlineData("fd00:1::10", 8930)]
    public void Mtu_LeavesRoomForTheOuterHeaders(string address, int expected) =>
        Assert.Equal(expected, Plan(address, VxlanMode.CrossSubnet, _own)!.Mtu);

    /// <summary>Old and new agents run side by side during an upgrade.</summary>
    [Fact]
    public void Mac_NeverChanges() => Assert.Equal("02CA978112CA", Plan("192.0.2.10", VxlanMode.Always, _own)!.Mac.ToString());

    [Fact]
    public void Of_NoNode_PlansNothing() => Assert.Null(Plan("192.0.2.10", VxlanMode.CrossSubnet));

    [Theory]
    [InlineData("192.0.2.10", "", "Node a has no subnet for its pods")]
    [InlineData("192.0.2.99", "10.244.0.0/24", "the pod network has no interface to use")]
    public void Of_NodeThatCanHaveNoPods_SaysWhy(string address, string subnets, string expected) =>
        Assert.Equal(
            expected,
            Assert.Throws<CpctlException>(() => Plan(address, VxlanMode.Always, TestMachine.Node("a", address, subnets))).What
        );

    private static PodNetworkPlan? Plan(string address, VxlanMode mode, params KubeNode[] nodes) =>
        PodNetworkPlan.Of(new() { PodSubnet = "10.244.0.0/16,fd00:244::/56" }, mode, TestMachine.Identity("a", address), nodes, [Link]);
}
