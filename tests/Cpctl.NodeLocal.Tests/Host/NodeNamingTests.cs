using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Tests.Host;

[Trait("Category", "Unit")]
public sealed class NodeNamingTests
{
    private const string Both = "10.244.0.0/16,fd00:1::/56";

    [Theory]
    [InlineData(null, "10.244.0.0/16", "10.0.0.1", null)]
    [InlineData(null, Both, "10.0.0.1", "fd00::1")]
    [InlineData("10.0.0.2", Both, "10.0.0.2", "fd00::1")]
    [InlineData("10.0.0.2,fd00::2", Both, "10.0.0.2", "fd00::2")]
    [InlineData("10.0.0.2,fd00::2", "10.244.0.0/16", "10.0.0.2", "fd00::2")]
    [InlineData("nonsense", Both, "nonsense", null)]
    public void In_Cluster_SecondAddressIsAsGivenOrTheMachines(string? given, string pods, string first, string? second)
    {
        var host = new FakeHost { Addresses = [IPAddress.Loopback, IPAddress.Parse("10.0.0.1"), IPAddress.Parse("fd00::1")] };

        var node = NodeNaming
            .From("cp1", given, host)
            .In(new ControlPlaneSpec { Networking = new NetworkingSpec { PodSubnet = pods } }, host);

        Assert.Equal((first, second), (node.Ip, node.SecondIp));
    }
}
