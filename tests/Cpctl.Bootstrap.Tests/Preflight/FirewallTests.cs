using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Firewalls;
using Cpctl.Bootstrap.Preflight.Fixes;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Preflight;

/// <summary>What --fix runs for ufw and firewalld. The node has the address 10.0.0.1 on eth0.</summary>
[Trait("Category", "Unit")]
public sealed class FirewallTests : IDisposable
{
    private const string Pods = "10.244.0.0/16";
    private const string Etcd = "2379,2380,";
    private const string All = $"{Etcd}6443,10250,10292";
    private const string AllBut6443 = $"{Etcd}10250,10292";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    private PreflightInput Subject => PreflightInputs.Of(_node);

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("allow tcp 22 0.0.0.0/0 any 0.0.0.0/0 in", All)]
    [InlineData("allow tcp 6443 0.0.0.0/0 any 192.0.2.0/24 in comment=6f6b", AllBut6443)]
    [InlineData("allow_log any 6443 0.0.0.0/0 any 0.0.0.0/0 in_wg0", AllBut6443)]
    [InlineData("deny tcp 6443 0.0.0.0/0 any 0.0.0.0/0 in", AllBut6443)]
    [InlineData("deny tcp 6443 0.0.0.0/0 any 192.0.2.7 in", All)]
    [InlineData("allow udp 6443 0.0.0.0/0 any 0.0.0.0/0 in", All)]
    [InlineData("allow tcp 6443 0.0.0.0/0 any 0.0.0.0/0 out", All)]
    [InlineData("allow tcp 2379:2380,6443 0.0.0.0/0 any 0.0.0.0/0 Kubernetes - in", "10250,10292")]
    [InlineData("allow any any 0.0.0.0/0 any 0.0.0.0/0 in_wg0", All)]
    [InlineData("allow any any 0.0.0.0/0 any 0.0.0.0/0 in_eth0", null)]
    [InlineData("allow any any 0.0.0.0/0 any 10.0.0.0/24 in", null)]
    public async Task Ufw_Rule_OnlyPortsThatNoRuleDecidesAreOpened(string rule, string? ports)
    {
        EnableUfw(rule);

        Assert.Equal(ports is null ? [] : UfwCommands(ports), await FixesAsync(Subject));
    }

    [Theory]
    [InlineData("fd00::1", "fc00::/7")]
    [InlineData("192.0.2.1", "any")]
    public async Task Ufw_Etcd_IsOpenedToEverybodyOnlyOnAPublicAddress(string address, string source)
    {
        EnableUfw("allow tcp 6443,10250,10292 0.0.0.0/0 any 0.0.0.0/0 in");
        var subject = Subject with { NodeIp = address };

        Assert.Equal([$"ufw allow proto tcp from {source} to any port 2379,2380 comment cpctl"], await FixesAsync(subject));
    }

    [Fact]
    public async Task Ufw_WorkerWithPodNetwork_AllowsPodsAndVxlanFromItsPrivateRange()
    {
        var worker = Subject with { IsWorker = true, PodSubnet = Pods, HasVxlan = true };
        EnableUfw();
        Assert.Equal(
            [
                "ufw allow proto tcp from any to any port 10250 comment cpctl",
                "ufw allow proto udp from any to any port 7443 comment cpctl",
                "ufw allow proto udp from 10.0.0.0/8 to any port 4789 comment cpctl",
                $"ufw allow from {Pods} comment cpctl",
                $"ufw route allow from {Pods} comment cpctl",
                $"ufw route allow to {Pods} comment cpctl",
            ],
            await FixesAsync(worker)
        );

        // The rule for pods opens no port to other nodes.
        EnableUfw(
            "allow udp 4789,7443 0.0.0.0/0 any 10.0.0.0/8 in",
            $"allow any any 0.0.0.0/0 any {Pods} in",
            $"route:allow any any 0.0.0.0/0 any {Pods} in",
            $"route:allow any any {Pods} any 0.0.0.0/0 in"
        );
        Assert.Equal(["ufw allow proto tcp from any to any port 10250 comment cpctl"], await FixesAsync(worker));
        Assert.Empty(await FixesAsync(worker with { Ignored = ["firewall"] }));
    }

    [Theory]
    [InlineData("allow any any 0.0.0.0/0 any 192.0.2.7 in", "10.0.0.1", false, "Unless its rules for sources such as 192.0.2.7 ")]
    [InlineData("allow tcp 1:65535 0.0.0.0/0 any 0.0.0.0/0 in", "192.0.2.1", true, "For the ADDRESS of each other node, run: ufw ")]
    public async Task Ufw_OpeningCouldExposeTheNode_IsLeftToTheUser(string rule, string address, bool hasVxlan, string remedy)
    {
        EnableUfw(rule);
        var subject = Subject with { NodeIp = address, HasVxlan = hasVxlan };

        var finding = Assert.Single(await FirewallChange.FindAsync(subject, _host, Cancellation)).Finding;

        Assert.StartsWith(remedy, finding.Remedy, StringComparison.Ordinal);
        Assert.Empty(await FixesAsync(subject));
        Assert.Empty(new PreflightReport([finding with { Check = "firewall" }]).Fixable);
    }

    [Theory]
    [InlineData("interfaces: eth0", "public", All)]
    [InlineData("ports: 2379-2380/tcp 6443/udp", "public", "6443,10250,10292")]
    [InlineData("services: ssh kube-control-plane", "public", "10292")]
    [InlineData("rich rules: \n\trule source address=\"192.0.2.7\" port port=\"6443\" protocol=\"tcp\" accept", "public", AllBut6443)]
    [InlineData("rich rules: \n\trule source address=\"192.0.2.7\" service name=\"ssh\" log prefix=\"a\" accept", "public", All)]
    [InlineData("\ninternal (active)\n  interfaces: eth0", "internal", All)]
    [InlineData("\ninternal (active)\n  sources: 192.0.2.0/24\n  ports: 6443/tcp", "public", AllBut6443)]
    [InlineData("\ninternal\n  ports: 6443/tcp", "public", All)]
    [InlineData("\ndocker (active)\n  target: ACCEPT\n  interfaces: docker0", "public", All)]
    [InlineData("\ntrusted (active)\n  target: ACCEPT\n  sources: 10.0.0.0/24", "", null)]
    [InlineData("\ntrusted (active)\n  target: ACCEPT\n  interfaces: eth0", "", null)]
    public async Task Firewalld_Zones_OnlyPortsThatNoneDecidesAreOpenedInTheNodesZone(string more, string zone, string? ports)
    {
        StartFirewalld(more.StartsWith('\n') ? more : $"  {more}");
        var command = $"firewall-cmd --permanent --zone={zone}";
        var added = string.Join(' ', WithoutEtcd(ports ?? "").Split(',').Select(port => $"--add-port={port}/tcp"));
        var etcd =
            from range in EtcdSources(ports ?? "")
            let rule = $"--add-rich-rule=rule family=ipv4 source address={range} port"
            select $"{command} '{rule} port=2379 protocol=tcp accept' '{rule} port=2380 protocol=tcp accept'";
        string[] expected = ports is null ? [] : [$"{command} {added}", .. etcd, "firewall-cmd --reload"];

        Assert.Equal(expected, await FixesAsync(Subject));
    }

    [Fact]
    public async Task Firewalld_Pods_AreTrustedAndForwardedToWithOneReload()
    {
        var subject = Subject with { PodSubnet = Pods, HasVxlan = true };
        StartFirewalld("  ports: 1-65535/tcp");
        Assert.Equal(
            [
                "firewall-cmd --permanent --zone=public "
                    + "'--add-rich-rule=rule family=ipv4 source address=10.0.0.0/8 port port=4789 protocol=udp accept'",
                $"firewall-cmd --permanent --zone=trusted --add-source={Pods}",
                "firewall-cmd --permanent --new-policy=cpctl-pods",
                "firewall-cmd --permanent --policy=cpctl-pods --add-ingress-zone=ANY",
                "firewall-cmd --permanent --policy=cpctl-pods --add-egress-zone=ANY",
                $"firewall-cmd --permanent --policy=cpctl-pods '--add-rich-rule=rule family=ipv4 destination address={Pods} accept'",
                "firewall-cmd --reload",
            ],
            await FixesAsync(subject)
        );

        StartFirewalld($"  ports: 1-65535/tcp 4789/udp\n\ntrusted (active)\n  target: ACCEPT\n  sources: {Pods}");
        _host.Answers["--info-policy=cpctl-pods"] = $"  rich rules: \n\trule family=\"ipv4\" destination address=\"{Pods}\" accept\n";
        Assert.Empty(await FixesAsync(subject));
    }

    [Fact]
    public async Task Fix_OnlyTheFirewall_ChangesNothingElse()
    {
        _host.HasSwap = true;
        EnableUfw();

        Assert.Contains("swap: turn swap off", await FixesAsync(Subject));
        Assert.Equal(UfwCommands(All), await FixesAsync(Subject with { OnlyCheck = "firewall" }));
    }

    private static string WithoutEtcd(string ports) => ports.Replace(Etcd, "", StringComparison.Ordinal);

    private static string[] EtcdSources(string ports) =>
        ports.StartsWith(Etcd, StringComparison.Ordinal) ? ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"] : [];

    private static IEnumerable<string> UfwCommands(string ports) =>
        EtcdSources(ports)
            .Select(range => $"ufw allow proto tcp from {range} to any port 2379,2380 comment cpctl")
            .Prepend($"ufw allow proto tcp from any to any port {WithoutEtcd(ports)} comment cpctl");

    private void EnableUfw(params string[] rules)
    {
        TemporaryNode.Write(_node.Paths.At("etc/ufw/ufw.conf"), "ENABLED=yes\n");
        TemporaryNode.Write(_node.Paths.At("etc/ufw/user.rules"), string.Concat(rules.Select(rule => $"### tuple ### {rule}\n")));
    }

    private void StartFirewalld(string more)
    {
        _host.Programs.Add("firewall-cmd");
        _host.Answers["--get-default-zone"] = "public\n";
        _host.Answers["--list-all-zones"] = $"block\n  target: %%REJECT%%\n\npublic (default)\n  target: default\n{more}\n\n";
    }

    private async Task<IEnumerable<string>> FixesAsync(PreflightInput subject) =>
        (await new PreflightFixer(_host, TimeProvider.System).PreviewAsync(subject, Cancellation)).Select(step =>
            step.Replace("firewall: run ", "", StringComparison.Ordinal)
        );
}
