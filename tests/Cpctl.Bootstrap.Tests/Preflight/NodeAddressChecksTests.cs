using System.Net;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Preflight;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Preflight;

/// <summary>The node's name and addresses.</summary>
[Trait("Category", "Unit")]
public sealed class NodeAddressChecksTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public NodeAddressChecksTests() => TemporaryNode.Write(_node.Paths.RuntimeSocket);

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("CP1")]
    [InlineData("-cp")]
    [InlineData("cp_1")]
    [InlineData("666")]
    [InlineData("10")]
    [InlineData("0x1f")]
    [InlineData("1.2.3.4")]
    [InlineData("")]
    public async Task Run_BadNodeName_SaysWhatIsAllowed(string name)
    {
        var report = await RunAsync(Subject() with { NodeName = name });
        Assert.Contains("--node-name", Assert.Single(report.Findings).Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("nonsense")]
    [InlineData("127.0.0.1")]
    [InlineData("10.9.9.9")]
    public async Task Run_BadNodeAddress_SaysWhichToUse(string ip)
    {
        var report = await RunAsync(Subject() with { NodeIp = ip });
        Assert.Contains("--node-ip", Assert.Single(report.Findings).Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.0/8", "10.96.0.0/12", "spec.networking.podSubnet")]
    [InlineData("10.244.0.0/16", "10.0.0.0/16", "spec.networking.serviceSubnet")]
    public async Task Run_AddressInsideARangeOfTheCluster_SaysWhich(string pods, string services, string field)
    {
        var spec = Spec() with
        {
            Networking = new NetworkingSpec { PodSubnet = pods, ServiceSubnet = services },
        };
        var report = await RunAsync(Subject() with { Spec = spec });
        Assert.StartsWith(field, Assert.Single(report.Findings).What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.1", "fd00::1", null)]
    [InlineData("10.0.0.1", null, "no lasting IPv6 address")]
    [InlineData("10.0.0.1", "fd00::9", "no interface of this machine")]
    [InlineData("10.0.0.1", "10.0.0.2", "of one address family")]
    [InlineData("10.0.0.1", "fd00:1::1", "spec.networking.podSubnet")]
    [InlineData("fd00::1", "10.0.0.1", "the first address of this node is fd00::1")]
    public async Task Run_DualStack_NodeHasAnAddressOfEachFamily(string first, string? second, string? problem)
    {
        _host.Addresses = [.. new[] { "10.0.0.1", "10.0.0.2", "fd00::1", "fd00:1::1" }.Select(IPAddress.Parse)];
        var networking = new NetworkingSpec { PodSubnet = "10.244.0.0/16,fd00:1::/56", ServiceSubnet = "10.96.0.0/12,fd00:2::/108" };
        var report = await RunAsync(Subject() with { Spec = Spec() with { Networking = networking }, NodeIp = first, SecondIp = second });
        Assert.Equal(problem is null ? 0 : 1, report.Findings.Count);
        if (problem is not null)
            Assert.Contains(problem, report.Findings[0].What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.10", null)]
    [InlineData("10.7.0.10", "10.7.0.10 is outside this machine's networks: 10.0.0.0/24 (eth0)")]
    public async Task Run_VirtualAddress_IsInTheMachinesNetwork(string address, string? problem)
    {
        var spec = Spec() with { VirtualIP = new VirtualIPSpec { Address = address } };

        var report = await RunAsync(Subject() with { Spec = spec });

        Assert.Equal(problem is null ? [] : [$"spec.virtualIP: {problem}"], report.Findings.Select(finding => finding.What));
    }

    [Fact]
    public async Task Run_SecondAddress_KernelForwardsBothFamilies()
    {
        _host.Addresses = [IPAddress.Parse("10.0.0.1"), IPAddress.Parse("fd00::1")];
        foreach (var setting in new[] { "ipv4/ip_forward", "ipv6/conf/all/forwarding" })
            TemporaryNode.Write(_node.Paths.At($"proc/sys/net/{setting}"), "0\n");
        var report = await RunAsync(Subject() with { SecondIp = "fd00::1" });
        var remedy = Assert.Single(report.Findings, finding => finding.Check == "sysctls").Remedy;
        Assert.Contains("net.ipv4.ip_forward = 1", remedy, StringComparison.Ordinal);
        Assert.Contains("net.ipv6.conf.all.forwarding = 1", remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_TwoAddressesInAClusterOfOneFamily_SaysToGiveOne()
    {
        var report = await RunAsync(Subject() with { Spec = Spec(), SecondIp = "fd00::1" });
        Assert.Contains("--node-ip 10.0.0.1.", Assert.Single(report.Findings).Remedy, StringComparison.Ordinal);
    }

    private static ControlPlaneSpec Spec() => new() { Images = new ImagesSpec { Cpctl = "registry.example.org/cpctl:0.1.0" } };

    private PreflightInput Subject() => PreflightInputs.Of(_node) with { KubernetesVersion = "v1.20.2", Images = ["etcd:1"] };

    private Task<PreflightReport> RunAsync(PreflightInput subject) =>
        PreflightRunner
            .Standard(_host, new FakeCri { Images = { "etcd:1" } }, new FakeTimeProvider(BuildInfo.BuiltAt + TimeSpan.FromDays(30)))
            .RunAsync(subject, TestContext.Current.CancellationToken);
}
