using System.Diagnostics;
using System.Net;
using Cpctl.Agent.Slots;
using Cpctl.Agent.Tests.Nftables;

namespace Cpctl.Agent.Tests.Slots;

/// <summary>
/// A node and a client in two network namespaces. The node has rules like those of firewalld, ufw, Calico and Cilium, written by hand.
/// Each slot answers with its number.
/// </summary>
[Trait("Category", "Unit")]
public sealed class PortRewriteKernelTests : IAsyncLifetime
{
    private const string Node = "10.0.0.1";
    private const string Service = "10.96.0.1";

    // How each program's input chain begins. firewalld has its zones after these rules; with StrictForwardPorts, it rejects instead.
    private const string Established = "ct state established,related accept";
    private const string Firewalld = $"{Established}; ct status dnat accept; iifname lo accept; ct state invalid drop";
    private const string StrictFirewalld = $"{Established}; ct status dnat reject; iifname lo accept; ct state invalid drop";
    private const string UfwOrCalico = $"iifname lo accept; {Established}; ct state invalid drop";

    private const string Servers = """
        import socket, threading
        def answer(connection, port):
            while connection.recv(1):
                connection.sendall(b' ' * 20000 + b'%d\n' % port)
        def serve(server, port):
            while True:
                threading.Thread(target=answer, args=(server.accept()[0], port)).start()
        for port in (6444, 6445):
            server = socket.create_server(('', port), family=socket.AF_INET6, dualstack_ipv6=True)
            threading.Thread(target=serve, args=(server, port)).start()
        print('listening', flush=True)
        """;

    /// <summary>Connects once, and prints the server's answer for each line of its input; "closed" if there is none.</summary>
    private const string Client = """
        import socket, sys
        try:
            connection = socket.create_connection((sys.argv[1], int(sys.argv[2])), float(sys.argv[3]))
            answers = connection.makefile()
            while sys.stdin.readline():
                connection.sendall(b'?')
                print(answers.readline().strip(), flush=True)
        except OSError:
            print('closed', flush=True)
            sys.stdin.read()
        """;

    private static readonly KubernetesServiceRoute Route = new(IPAddress.Parse(Node), IPAddress.Parse(Service));

    private readonly NetworkNamespace _node = NetworkNamespace.Create();
    private readonly NetworkNamespace _client = NetworkNamespace.Create();
    private readonly List<Process> _processes = [];

    private ApiServerPortSwitch Slots => new([.. _node.Enter, "nft"], () => Route, TimeProvider.System);

    public async ValueTask InitializeAsync()
    {
        _node.Run($"ip link add eth0 type veth peer name eth0 netns {_client.ProcessId}");
        _node.Run($"{Up("eth0", "10.0.0.1", "fd00::1")}; {Via("10.0.0.2", "fd00::2")}");
        _client.Run($"{Up("eth0", "10.0.0.2", "fd00::2")}; {Via("10.0.0.1", "fd00::1")}");
        Assert.Equal("listening", await Start(_node, "python3", "-c", Servers).StandardOutput.ReadLineAsync(Cancellation));
    }

    public ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
        }

        _client.Dispose();
        _node.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <param name="withNat">The answer through the rules of earlier releases, which shows that the row reproduces the fault.</param>
    [Theory]
    [InlineData(Firewalld, "10.9.9.9", Node, 6443, "6444", "closed")]
    [InlineData(Firewalld, "10.0.0.2", Node, 6443, "6444", "6444")]
    [InlineData(StrictFirewalld, "10.0.0.2", Node, 6443, "closed", "6444")]
    [InlineData(UfwOrCalico, "10.0.0.2", Node, 6443, "closed", "6444")]
    [InlineData(UfwOrCalico, "10.0.0.2", Service, 443, "closed", "6444")]
    [InlineData(UfwOrCalico, "10.9.9.9", Node, 6443, "closed", "closed")]
    public async Task Redirect_FilterAllows6443ForOneSource_FilterDecides(
        string filter,
        string source,
        string address,
        int port,
        string withNat,
        string expected
    )
    {
        await NftAsync(
            $"table inet filter {{ chain input {{ type filter hook input priority 10; {filter}; "
                + $"ip saddr {source} tcp dport 6443 accept; meta l4proto tcp reject with tcp reset; }}; }}"
        );
        await NftAsync(NftScript.Redirect(6443, 6444, Route));
        Assert.Equal(withNat, await AskAsync(Connect(_client, address, port)));

        await Slots.RemoveAsync(Cancellation);
        await Slots.RedirectAsync(6444, Cancellation);

        Assert.Equal(expected, await AskAsync(Connect(_client, address, port)));
    }

    /// <summary>Cilium's installNoConntrackIptablesRules.</summary>
    [Fact]
    public async Task Redirect_PodsAreNotTracked_TheyReachTheSlot()
    {
        await NftAsync(
            "table inet cilium { chain pre { type filter hook prerouting priority -300; ip saddr 10.0.0.2 notrack; }; "
                + "chain out { type filter hook output priority -300; ip daddr 10.0.0.2 notrack; }; }"
        );
        await NftAsync(NftScript.Redirect(6443, 6444, Route));
        Assert.Equal("closed", await AskAsync(Connect(_client, Node)));

        await Slots.RedirectAsync(6445, Cancellation);

        Assert.Equal("6445", await AskAsync(Connect(_client, Node)));
    }

    [Fact]
    public async Task Redirect_SlotItself_AnswersOnlyOnLoopback()
    {
        await Slots.RedirectAsync(6444, Cancellation);

        Assert.Equal("6444", await AskAsync(Connect(_node, "127.0.0.1", 6444)));
        Assert.Equal("6444", await AskAsync(Connect(_node, "::1", 6444)));
        Assert.Equal("closed", await AskAsync(Connect(_client, Node, 6444, seconds: "1")));
    }

    [Theory]
    [InlineData(Node, false)]
    [InlineData("fd00::1", false)]
    [InlineData(Node, true)]
    public async Task Redirect_SwitchedRenewedAndEnded_OpenConnectionsStayOnTheirSlot(string address, bool isOfEarlierRelease)
    {
        if (isOfEarlierRelease)
            await NftAsync(NftScript.Redirect(6443, 6444, Route));
        await Slots.RedirectAsync(6444, Cancellation);
        var first = Connect(_client, address);
        Assert.Equal("6444", await AskAsync(first));
        await Slots.RenewAsync(leadsService: true, Cancellation);
        Assert.Equal("6444", await AskAsync(first));

        await Slots.RedirectAsync(6445, Cancellation);
        await Slots.RenewAsync(leadsService: false, Cancellation);
        var second = Connect(_client, address);
        Assert.Equal(("6444", "6445"), (await AskAsync(first), await AskAsync(second)));

        await Slots.EndRedirectAsync(Cancellation);
        Assert.Null(await Slots.CurrentAsync(Cancellation));
        Assert.Equal(("6444", "6445"), (await AskAsync(first), await AskAsync(second)));
        Assert.Equal("closed", await AskAsync(Connect(_client, address)));
    }

    /// <summary>
    /// The far client announces segments that its link can't carry, so the answer arrives only if the router's ICMP error reaches the
    /// socket. Unless conntrack has verified that error's checksum, the kernel verifies it after the rewrite.
    /// </summary>
    [Theory]
    [InlineData(Node)]
    [InlineData("fd00::1")]
    public async Task Redirect_PathHasASmallerMtu_LongAnswerArrives(string address)
    {
        using var far = NetworkNamespace.Create();
        _client.Run(
            $"ip link add eth1 mtu 1300 type veth peer name eth0 netns {far.ProcessId}; {Up("eth1", "10.1.0.1", "fd01::1")}; "
                + "echo 1 > /proc/sys/net/ipv4/ip_forward; echo 1 > /proc/sys/net/ipv6/conf/all/forwarding"
        );
        far.Run($"{Up("eth0", "10.1.0.2", "fd01::2")}; {Via("10.1.0.1", "fd01::1")}");
        await Slots.RedirectAsync(6445, Cancellation);
        _node.Run("echo 0 > /proc/sys/net/netfilter/nf_conntrack_checksum");

        Assert.Equal("6445", await AskAsync(Connect(far, address)));
    }

    [Fact]
    public async Task Redirect_KernelRefusesToRewritePorts_UsesNat()
    {
        const string refusing = """
            [ "$1" = -f ] || exec nft "$@"
            script=$(cat)
            case $script in *"dport set"*) echo 'Error: Could not process rule: Operation not permitted' >&2; exit 1;; esac
            echo "$script" | nft -f -
            """;
        var slots = new ApiServerPortSwitch([.. _node.Enter, "sh", "-c", refusing, "nft"], () => Route, TimeProvider.System);

        await slots.RedirectAsync(6445, Cancellation);

        Assert.Equal(6445, await slots.CurrentAsync(Cancellation));
        Assert.Equal("6445", await AskAsync(Connect(_client, Service, 443)));
    }

    private static string Up(string link, string v4, string v6) =>
        $"ip addr add {v4}/24 dev {link}; ip addr add {v6}/64 dev {link} nodad; ip link set {link} up";

    private static string Via(string v4, string v6) => $"ip route add default via {v4}; ip -6 route add default via {v6}";

    private static async Task<string?> AskAsync(Process client)
    {
        await client.StandardInput.WriteLineAsync("?".AsMemory(), Cancellation);
        return await client.StandardOutput.ReadLineAsync(Cancellation);
    }

    private Process Connect(NetworkNamespace from, string address, int port = 6443, string seconds = "60") =>
        Start(from, "python3", "-c", Client, address, $"{port}", seconds);

    private Task NftAsync(string script) => _node.Nft.ApplyAsync(script, Cancellation);

    private Process Start(NetworkNamespace network, params string[] command)
    {
        string[] all = [.. network.Enter, .. command];
        var start = new ProcessStartInfo(all[0], all[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        var process = Process.Start(start)!;
        _processes.Add(process);
        return process;
    }
}
