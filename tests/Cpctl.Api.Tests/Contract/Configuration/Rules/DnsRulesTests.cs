using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class DnsRulesTests
{
    [Theory]
    [InlineData("192.0.2.1", "192.0.2.1:53")]
    [InlineData("192.0.2.1:5353", "192.0.2.1:5353")]
    [InlineData("10.96.0.53", "10.96.0.53:53")]
    [InlineData("2001:DB8::1", "[2001:db8::1]:53")]
    [InlineData("[2001:db8::1]:5353", "[2001:db8::1]:5353")]
    public void Check_AddressOfAServer_IsAccepted(string server, string parsed)
    {
        Assert.Empty(Paths(new DnsSpec { Upstreams = [server] }));
        Assert.Equal(parsed, DnsAddresses.ParseServer(server)?.ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("dns.example.org")]
    [InlineData("/etc/resolv.conf")]
    [InlineData("tls://192.0.2.1")]
    [InlineData("192.0.2")]
    [InlineData("192.0.2.1:0")]
    [InlineData("192.0.2.1:65536")]
    [InlineData("192.0.2.1\n")]
    [InlineData("192.0.2.1 {\n}")]
    [InlineData("[192.0.2.1]:53")]
    [InlineData("[2001:db8::1]:99999")]
    [InlineData("fe80::1%eth0")]
    [InlineData("127.0.0.53")]
    [InlineData("::1")]
    [InlineData("0.0.0.0")]
    [InlineData("10.96.0.10")]
    [InlineData("::ffff:10.96.0.10")]
    public void Check_ServerThatCannotAnswer_IsRefused(string server) =>
        Assert.Equal(
            ["spec.dns.upstreams[0]", "spec.dns.stubDomains[0].servers[0]"],
            Paths(new DnsSpec { Upstreams = [server], StubDomains = [new() { Domain = "corp", Servers = [server] }] })
        );

    [Theory]
    [InlineData("corp\n")]
    [InlineData("a {")]
    [InlineData("{$HOME}")]
    [InlineData(".")]
    [InlineData("10.0.0.0")]
    [InlineData("cluster.local")]
    [InlineData("default.svc.cluster.local")]
    [InlineData("first")]
    public void Check_DomainThatCannotBeForwarded_IsRefused(string domain) =>
        Assert.Equal(["spec.dns.stubDomains[1].domain"], Paths(new DnsSpec { StubDomains = [Stub("first"), Stub(domain)] }));

    [Fact]
    public void Check_StubDomainWithoutServers_IsRefused() =>
        Assert.Equal(["spec.dns.stubDomains[0].servers"], Paths(new DnsSpec { StubDomains = [new() { Domain = "corp" }] }));

    [Fact]
    public void Check_KubeletsSearchAnotherDomain_IsRefusedOnlyWithDns()
    {
        var kubelet = new KubeletSpec { Configuration = new JsonObject { ["clusterDomain"] = "other.local" } };

        Assert.Equal(["spec.kubelet.clusterDomain"], Paths(new DnsSpec(), kubelet));
        Assert.Empty(Paths(dns: null, kubelet));
    }

    private static StubDomain Stub(string domain) => new() { Domain = domain, Servers = ["192.0.2.1"] };

    private static IEnumerable<string> Paths(DnsSpec? dns, KubeletSpec? kubelet = null) =>
        ControlPlaneRules
            .Check(
                new ControlPlaneSpec
                {
                    Version = "v1.34.3",
                    Dns = dns,
                    Kubelet = kubelet,
                }
            )
            .Select(problem => problem.Path);
}
