using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Age;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Starter;
using Cpctl.Workstation.Tests.Hosts;

namespace Cpctl.Workstation.Tests.Starter;

/// <summary>Each test reads the proposed file as <c>cpctl apply</c> does.</summary>
[Trait("Category", "Unit")]
public sealed class InitialConfigPlannerTests : IDisposable
{
    private const string Three = "10.0.0.1/24 10.0.0.2/24 10.0.0.3/24";

    private static readonly StarterConfigGenerator Nothing = new(null, [AgeIdentity.Create().Recipient.ToString()]);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cpctl-starter-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("10.0.0.1/24", "", 1, null, "takes three hosts")]
    [InlineData("10.0.0.1/24 10.0.0.2/24", "", 1, null, "takes three hosts")]
    [InlineData(Three, "", 3, "10.0.0.254", "outside your DHCP range")]
    [InlineData($"{Three} 10.0.1.4/24 10.0.0.254/24", "", 3, "10.0.0.253", "share 10.0.0.253")]
    [InlineData(Three, "routes=default via 10.0.0.254 dev eth0\nneighbours=10.0.0.253", 3, "10.0.0.252", "share 10.0.0.252")]
    [InlineData("fd00::1/64 fd00::2/64 fd00::3/64", "", 3, "fd00::ff:fffe", "share fd00::ff:fffe")]
    [InlineData("10.0.0.1/24 10.0.0.2/24 10.0.1.3/24", "", 1, null, "share no subnet")]
    [InlineData("10.0.0.1/32 10.0.0.2/32 10.0.0.3/32", "", 1, null, "share no subnet")]
    [InlineData(Three, "links=192.168.0.1/24", 1, null, "share no subnet")]
    [InlineData("10.0.0.1/29 10.0.0.2/29 10.0.0.3/29", "neighbours=10.0.0.4 10.0.0.5 10.0.0.6", 1, null, "10.0.0.0/29 has no free")]
    [InlineData(Three, "cloud=aws", 1, null, "--endpoint")]
    public async Task For_Hosts_ProposesAVirtualAddressOnlyWhereOneCanWork(
        string links,
        string facts,
        int controlPlane,
        string? address,
        string expected
    )
    {
        var (file, note) = await ProposeAsync(Nothing, links, facts);

        Assert.Equal((controlPlane, address), (ControlPlaneHosts(file), file.Spec.VirtualIP?.Address));
        Assert.Contains(expected, note, StringComparison.Ordinal);
    }

    [Fact]
    public async Task For_ACloudWithALoadBalancer_HasThreeControlPlaneNodesAndEncapsulatesAllPodTraffic()
    {
        var (file, _) = await ProposeAsync(Nothing with { Endpoint = "api.example.org:6443" }, Three, "cloud=aws");

        Assert.Equal(3, ControlPlaneHosts(file));
        Assert.Null(file.Spec.VirtualIP);
        Assert.Equal(VxlanMode.Always, file.Spec.PodNetwork?.Vxlan);
    }

    [Theory]
    [InlineData("10.0.0.1/24", "[]")]
    [InlineData("10.0.0.1/24 10.0.0.2/24", null)]
    [InlineData(Three, "[]")]
    [InlineData($"{Three} 10.0.0.4/24", null)]
    public async Task For_NoWorkers_LeavesTheControlPlaneWithoutTaints(string links, string? taints)
    {
        var (file, _) = await ProposeAsync(Nothing, links, "");

        Assert.Equal(taints, file.Spec.Kubelet?.Configuration?["registerWithTaints"]?.ToJsonString());
    }

    [Theory]
    [InlineData("10.0.0.1/24", "", "10.244.0.0/16", "10.96.0.0/12")]
    [InlineData("10.100.0.1/24", "", "10.244.0.0/16", "172.21.0.0/16")]
    [InlineData("192.168.0.1/24", "routes=10.0.0.0/8 via 192.168.0.9 172.20.0.0/16 dev br0", "100.64.0.0/16", "172.21.0.0/16")]
    [InlineData("192.168.0.1/24", "routes=0.0.0.0/1 dev tun0 128.0.0.0/1 dev tun0", "10.244.0.0/16", "10.96.0.0/12")]
    [InlineData("fd00::1/64", "", "fd00:10:244::/56", "fd00:10:96::/108")]
    public async Task For_NetworksOfTheHosts_AreAvoided(string links, string facts, string pods, string services)
    {
        var (file, note) = await ProposeAsync(Nothing, links, facts);

        Assert.Equal(services != "10.96.0.0/12", note.Contains($"{pods} for pods and {services}", StringComparison.Ordinal));
        Assert.Equal((pods, services), (file.Spec.Networking.PodSubnet, file.Spec.Networking.ServiceSubnet));
    }

    [Theory]
    [InlineData(null, "", SupportedReleases.TestedKubernetes)]
    [InlineData(null, "kubelet=Kubernetes v1.33.4", "v1.33.4")]
    [InlineData("v1.32.3", "kubelet=Kubernetes v1.33.4", "v1.32.3")]
    public async Task For_Version_IsTheGivenOneElseTheKubeletsElseTheTestedOne(string? given, string facts, string expected)
    {
        var (file, _) = await ProposeAsync(Nothing with { Version = given }, Three, facts);

        Assert.Equal(expected, file.Spec.Version);
    }

    [Theory]
    [InlineData("admin", "admin")]
    [InlineData("admin", "root")]
    [InlineData("admin", null)]
    [InlineData(null, null)]
    public async Task For_Users_StayWithTheirHosts(string? first, string? second)
    {
        var (settings, _) = InitialConfigPlanner.For(Nothing, [Host("10.0.0.1/24", "", first), Host("10.0.0.2/24", "", second)]);

        var hosts = (await ReadAsync(settings)).Hosts.Hosts;

        Assert.Equal((first, second), (hosts[0].User, hosts[1].User));
    }

    [Fact]
    public async Task Script_InterfacesWithoutArp_AreLeftOut()
    {
        const string programs = """
            kubelet() { echo 'Kubernetes v1.33.4'; }
            ip() {
              case "$*" in
                '-o link show up') printf '%s\n' '1: lo: <LOOPBACK,UP> mtu 65536' '2: eth0@if7: <BROADCAST,MULTICAST,UP> mtu 1500' \
                  '3: wg0: <POINTOPOINT,NOARP,UP> mtu 1420' '4: dummy0: <BROADCAST,NOARP,UP> mtu 1500' ;;
                '-o address show dev eth0') printf '%s\n' '2: eth0    inet 10.0.0.1/24 brd 10.0.0.255' '2: eth0    inet6 fd00::1/64' ;;
                '-o address '*) echo '3: other    inet 10.9.0.1/24 scope global' ;;
                neighbour) echo '10.0.0.9 dev eth0 lladdr 02:00:00:00:00:09 STALE' ;;
              esac
            }
            """;

        var run = await ProgramRunResult.RunAsync(
            "sh",
            ["-c", $"{programs}\n{HostScripts.Named("environment").ToSubshell()}"],
            Cancellation
        );

        var facts = HostSurveyResult.Parse(run.Output, DateTimeOffset.UnixEpoch);
        Assert.Equal("10.0.0.1/24 fd00::1/64", facts["links"]);
        Assert.Equal("10.0.0.9", facts["neighbours"]);
        Assert.Equal("Kubernetes v1.33.4", facts["kubelet"]);
    }

    private static int ControlPlaneHosts(ClusterFile file) => file.Hosts.Hosts.Count(host => host.Role == NodeRole.ControlPlane);

    private static RemoteHost Host(string link, string facts, string? user)
    {
        var address = link.Split('/')[0];
        return new RemoteHost(new HostEntry(address, NodeRole.ControlPlane, user), new SilentProgress())
        {
            Facts = HostSurveyResult.Parse($"address={address}\nlinks={link}\n{facts}", DateTimeOffset.UnixEpoch),
        };
    }

    /// <param name="links">The address and prefix length of each host.</param>
    /// <param name="facts">What every host reports besides.</param>
    private async Task<(ClusterFile File, string Note)> ProposeAsync(StarterConfigGenerator given, string links, string facts)
    {
        var (settings, note) = InitialConfigPlanner.For(given, [.. links.Split(' ').Select(link => Host(link, facts, "admin"))]);
        return (await ReadAsync(settings), note);
    }

    private async Task<ClusterFile> ReadAsync(StarterConfigGenerator settings)
    {
        var path = Path.Combine(_folder.FullName, "cluster.yaml");
        await File.WriteAllTextAsync(path, settings.Render(), Cancellation);
        return await ClusterFile.ReadAsync(path, Cancellation);
    }
}
