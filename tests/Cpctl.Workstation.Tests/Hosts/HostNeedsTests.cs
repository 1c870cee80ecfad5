using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Tests.Hosts;

/// <summary>What a new host gets, by its facts: its address, packages and proxy, or a refusal.</summary>
[Trait("Category", "Unit")]
public sealed class HostNeedsTests
{
    private const string Complete = "has-containerd has-runc has-cni-plugins has-ca-certificates has-nft has-curl";
    private const string Node = """node={"name":"cp1","ip":"10.0.0.1","role":"worker","endpoint":"192.0.2.7:6443"}""";

    [Theory]
    [InlineData("10.0.0.7", "192.0.2.7", "10.0.0.7")]
    [InlineData("alias", "10.0.0.7", "10.0.0.7")]
    [InlineData("198.51.100.7", "10.0.0.7", "10.0.0.7")]
    [InlineData("localhost", "127.0.0.1", "192.0.2.7")]
    [InlineData("fd00::7", "fd00::7", "192.0.2.7")]
    public void Address_IsTheFilesIfTheHostHasItAndItFits(string inFile, string login, string expected)
    {
        var host = Host($"login-address={login}", inFile);

        NodeAddressSelector.Make([host], new ControlPlaneSpec());

        Assert.Equal(expected, host.Ip);
        Assert.Equal(["--node-name=node1.dc1.example", $"--node-ip={expected}"], host.Naming);
    }

    [Fact]
    public void Address_SurvivorsLookForTheApiAtTheDefaultRoutes_IsThatOne()
    {
        RemoteHost[] hosts = [Host(""), Host(Node)];

        NodeAddressSelector.Make(hosts, new ControlPlaneSpec());

        Assert.Equal(["192.0.2.7", "10.0.0.1"], hosts.Select(host => host.Ip));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("has-cni-plugins", "containernetworking-plugins")]
    [InlineData("has-runc", "runc")]
    [InlineData("has-ca-certificates", "ca-certificates")]
    [InlineData("has-containerd has-runc has-nft has-curl", "containerd! nftables! curl!")]
    public void Packages_EachThatIsMissing_IsInstalledByItself(string missing, string expected)
    {
        var facts = Host(string.Concat(Complete.Split(' ').Except(missing.Split(' ')).Select(fact => $"{fact}=yes\n"))).Facts!;

        var packages = HostRuntimePlanner.Packages(facts, downloads: true).Select(one => one.Name + (one.IsRequired ? "!" : ""));

        Assert.Equal(expected, string.Join(' ', packages));
    }

    [Theory]
    [InlineData(null, "http://own:1")]
    [InlineData("http://file:2", "http://file:2")]
    [InlineData("", "")]
    public void Proxy_IsTheFilesOrElseTheHosts_WithoutTheClustersRanges(string? url, string expected)
    {
        var host = Host("https-proxy=http://own:1\nno-proxy=.corp");

        var variables = HostProxyResolver.Variables(host, new ProxySpec(url, ["mirror"]), new ControlPlaneSpec());

        Assert.Contains($"https_proxy={expected}", variables);
        Assert.Contains("NO_PROXY=.corp,mirror,localhost,127.0.0.1,192.0.2.7,10.244.0.0/16,10.96.0.0/12,.svc,.cluster.local", variables);
    }

    [Theory]
    [InlineData("", false, false)]
    [InlineData("https-proxy=own:1", false, true)]
    [InlineData("https-proxy=own:1\nruntime-has-proxy=yes", false, false)]
    [InlineData("runtime-has-proxy=yes", true, true)]
    [InlineData($"https-proxy=own:1\n{Node}", false, false)]
    [InlineData(Node, true, true)]
    [InlineData($"proxy-drop-in=old\n{Node}", false, true)]
    public void Proxy_OfTheRuntime_ChangesOnlyIfCpctlOwnsIt(string facts, bool hasField, bool changes)
    {
        var (host, proxy) = (Host(facts), hasField ? new ProxySpec("http://file:2") : null);
        host.Variables = HostProxyResolver.Variables(host, proxy, new ControlPlaneSpec());

        Assert.Equal(changes, HostProxyResolver.RuntimeChange(host, proxy) is not null);
    }

    [Fact]
    public void Proxy_WithAnEscapedPassword_IsWrittenForSystemdOnce()
    {
        var (host, proxy) = (Host(""), new ProxySpec("http://me:a%40b@proxy:1"));
        host.Variables = HostProxyResolver.Variables(host, proxy, new ControlPlaneSpec());

        var dropIn = HostProxyResolver.RuntimeChange(host, proxy)!.Arguments[1];
        host.Facts = Host($"proxy-drop-in={Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(dropIn)))}").Facts;

        Assert.Contains("Environment=\"HTTPS_PROXY=http://me:a%%40b@proxy:1\"\n", dropIn, StringComparison.Ordinal);
        Assert.Null(HostProxyResolver.RuntimeChange(host, proxy));
    }

    [Theory]
    [InlineData($"firewall=yes\n{Node}", NodeRole.ControlPlane, null, "ControlPlane")]
    [InlineData($"firewall=yes\n{Node}", NodeRole.ControlPlane, "other", "ControlPlane Worker")]
    [InlineData($"firewall=yes\n{Node}", NodeRole.Worker, "own", "ControlPlane Worker")]
    [InlineData($"firewall=yes\n{Node}", NodeRole.Worker, "other", "Worker")]
    [InlineData("firewall=yes", NodeRole.Worker, "own", "ControlPlane")]
    [InlineData("firewall=yes", NodeRole.Worker, null, "")]
    [InlineData(Node, NodeRole.Worker, "own", "")]
    public void Firewall_IsOpenedForEachRoleThatTheHostCanGet(string facts, NodeRole role, string? sparePool, string expected)
    {
        var host = new RemoteHost(new HostEntry("a", role, Pool: "own"), new SilentProgress()) { Facts = Host(facts).Facts };
        var size = sparePool is null ? null : new ControlPlaneSizeSpec { SparePool = sparePool };

        Assert.Equal(expected, string.Join(' ', HostSetup.FirewallRoles(host, size)));
    }

    [Fact]
    public void Address_InternalIPDiffers_TheRemedyNamesTheField()
    {
        var node = new NodeInfo("w1", "10.0.0.7", IsControlPlane: false, IsVoter: false, IsHealthy: true) { InternalIp = "10.0.0.7" };

        Assert.Null(node.AddressProblem());
        Assert.Contains("nodeIP: 10.0.0.8", (node with { InternalIp = "10.0.0.8" }).AddressProblem(), StringComparison.Ordinal);
    }

    [Fact]
    public void Preview_RefusesOnlyWhatTheInstallationWouldLeave()
    {
        const string report = """
            {"items": [
              {"check": "runtime", "level": "error", "message": "no socket", "remedy": "Install.", "ignored": false, "fixable": false},
              {"check": "swap", "level": "error", "message": "on", "remedy": "Off.", "ignored": false, "fixable": true},
              {"check": "other-kubernetes", "level": "error", "message": "k3s", "remedy": "Remove.", "ignored": false, "fixable": false},
              {"check": "fsync", "level": "warning", "message": "slow", "remedy": "Use an SSD.", "ignored": false, "fixable": false}]}
            """;
        var (result, warnings) = (new RemoteScriptResult(1, report, ""), new List<string>());

        var error = Assert.Throws<CpctlException>(() => HostPreflight.Judge(result, ["runtime"], warnings.Add));

        Assert.Equal(("other-kubernetes: k3s", "Remove."), (error.Why, error.Remedy));
        Assert.Equal("fsync: slow\ndo: Use an SSD.", Assert.Single(warnings));
    }

    private static RemoteHost Host(string facts, string address = "10.0.0.7") =>
        new(new HostEntry(address, NodeRole.ControlPlane), new SilentProgress())
        {
            Facts = HostSurveyResult.Parse(
                $"runtime=containerd\nhostname=Node1.dc1.example\naddress=192.0.2.7\naddresses=192.0.2.7 10.0.0.7 fd00::7 \n{facts}",
                DateTimeOffset.UnixEpoch
            ),
        };
}
