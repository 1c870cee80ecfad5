using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Workstations;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>
/// Five bare hosts as people have them. The first three are in the subnet .0/26, the others in .64/26, and a router that knows no pod's
/// address connects them. Both subnets are on the test's bridge, so the engine's isolation of networks does not apply.
/// </summary>
internal sealed record FiveHosts(Node Firewalld, Node TwoInterfaces, Node Dotted, Node Docker, Node Ufw)
{
    private const string Domain = "dc1.example";

    private const string Install =
        "apt-get -qq update; "
        + "DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io";

    /// <summary>Root needs no polkit, whose sandbox may not start in a container: firewalld then checks the caller's user id.</summary>
    private const string WithFirewalld = $"""
        systemctl mask polkit
        {Install} firewalld
        systemctl enable --now firewalld
        """;

    /// <summary>A container can't set ufw's sysctls.</summary>
    private const string WithUfw = $"""
        {Install} ufw
        sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw
        ufw logging off; ufw allow 22/tcp; ufw --force enable
        """;

    /// <summary>An overlay can't be stacked on the container's. Docker sets the policy DROP when it has to turn forwarding on.</summary>
    private const string WithDocker = $$"""
        mkdir -p /etc/docker; echo '{"storage-driver": "vfs"}' > /etc/docker/daemon.json
        {{Install}} docker.io
        systemctl enable --now docker
        iptables --list-rules FORWARD | grep -x -- '-P FORWARD DROP'
        """;

    public IReadOnlyList<Node> All => [Firewalld, TwoInterfaces, Dotted, Docker, Ufw];

    /// <summary>The address of the machine that runs the tests.</summary>
    public string Workstation => Address(1);

    /// <summary>The last address of the first subnet.</summary>
    public string VirtualAddress => Address(62);

    private string FirstRouter => Address(2);

    private string SecondRouter => Address(65);

    public static async Task<FiveHosts> AddAsync(SshWorkstation workstation)
    {
        var hosts = new FiveHosts(await Bare("cp1"), await Bare("cp2"), await Bare("cp3"), await Bare("w1"), await Bare("w2"));
        await hosts.ConnectAsync(await Bare("router"));
        await hosts.EquipAsync();
        return hosts;

        Task<Node> Bare(string name) => workstation.AddAsync(name, isBare: true, TestContext.Current.CancellationToken);
    }

    public string HostNameOf(Node host) => host == Dotted ? $"{host.Name}.{Domain}" : host.Name;

    public bool IsInSecondSubnet(Node host) => host == Docker || host == Ufw;

    private static Task<string> RunAsync(Node node, string script) => node.BashAsync($"set -e\n{script}");

    private string Address(int last) => $"{Firewalld.Address[..Firewalld.Address.LastIndexOf('.')]}.{last}";

    private async Task ConnectAsync(Node router)
    {
        // A redirect would tell the hosts that they can reach the other subnet directly.
        await RunAsync(
            router,
            $"""
            ip address add {FirstRouter}/26 dev eth0
            ip address add {SecondRouter}/26 dev eth0
            sysctl -q -w net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0
            """
        );
        foreach (var host in All)
        {
            // Like a new server, the host forwards no packets.
            await RunAsync(
                host,
                $"""
                sysctl -q -w net.ipv4.ip_forward=0
                ip address delete {host.Address}/24 dev eth0
                ip address add {host.Address}/26 dev eth0
                ip route replace {Workstation} dev eth0
                ip route replace default via {(IsInSecondSubnet(host) ? SecondRouter : FirstRouter)}
                """
            );
        }

        await Ufw.BashAsync($"ping -c 1 -w 60 {Firewalld.Address}");
    }

    private async Task EquipAsync()
    {
        // The default route leaves by an interface whose cable ends in the host itself, so a node must not take that address.
        var withSecondInterface = $"""
            ip link add eth1 type veth peer name uplink
            ip link set uplink up; ip link set eth1 up
            ip address add 198.51.100.2/24 dev eth1
            ip route add {Address(0)}/24 via {FirstRouter}
            ip route replace default via 198.51.100.1
            """;
        var name = HostNameOf(Dotted);
        await Task.WhenAll(
            RunAsync(Firewalld, WithFirewalld),
            RunAsync(TwoInterfaces, withSecondInterface),
            RunAsync(Dotted, $"hostname {name}; echo {name} > /etc/hostname; echo '127.0.1.1 {name}' >> /etc/hosts"),
            RunAsync(Docker, WithDocker),
            RunAsync(Ufw, WithUfw)
        );
        await Eventually.HoldsAsync("firewalld runs", TimeSpan.FromMinutes(3), async () =>
            (await Firewalld.BashAsync("firewall-cmd --state")).Trim() is var state && state == "running" ? null : state
        );
    }
}
