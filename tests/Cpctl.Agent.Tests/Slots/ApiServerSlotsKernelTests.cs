using System.Diagnostics;
using System.Net;
using Cpctl.Agent.Slots;
using Cpctl.Agent.Tests.Nftables;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Tests.Slots;

/// <summary>The real nft, in a network namespace of its own.</summary>
[Trait("Category", "Unit")]
public sealed class ApiServerSlotsKernelTests : IDisposable
{
    private static readonly KubernetesServiceRoute Service = new(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.96.0.1"));

    private readonly NetworkNamespace _network = NetworkNamespace.Create();

    [Fact]
    public async Task RedirectAsync_FlippedRepeatedRemoved_KernelAgrees()
    {
        var slots = SwitchFor(Service);
        Assert.Null(await slots.CurrentAsync(Cancellation));

        Assert.True(await slots.RedirectAsync(ApiServerPortSwitch.First, Cancellation));
        Assert.Equal(ApiServerPortSwitch.First, await slots.CurrentAsync(Cancellation));
        Assert.False(await slots.RedirectAsync(ApiServerPortSwitch.First, Cancellation));

        Assert.True(await slots.RedirectAsync(ApiServerPortSwitch.Second, Cancellation));
        Assert.Equal(ApiServerPortSwitch.Second, await slots.CurrentAsync(Cancellation));

        await slots.RemoveAsync(Cancellation);
        await slots.RemoveAsync(Cancellation);
        Assert.Null(await slots.CurrentAsync(Cancellation));
    }

    /// <summary>Once the renewal has read the slot, nft answers it only when another has written, or after a second.</summary>
    [Fact]
    public async Task RedirectAsync_WhileRulesAreRenewed_IsNotTakenBack()
    {
        const string slowFirstListing = """
            nft "$@"; code=$?
            if [ "$2" = list ] && mkdir "$0/listed" 2>/dev/null; then
                for _ in $(seq 20); do [ -e "$0/written" ] && break; sleep 0.05; done
            elif [ "$1" = -f ]; then
                touch "$0/written"
            fi
            exit $code
            """;
        var folder = TemporaryFolder.Create();
        var plain = SwitchFor(Service);
        await plain.RedirectAsync(ApiServerPortSwitch.First, Cancellation);
        var slots = new ApiServerPortSwitch(
            [.. _network.Enter, "sh", "-c", slowFirstListing, folder.FullName],
            () => Service,
            TimeProvider.System
        );

        var renewal = slots.RenewAsync(leadsService: true, Cancellation);
        while (folder.GetDirectories().Length == 0)
            await Task.Delay(10, Cancellation);
        await Task.WhenAll(renewal, slots.RedirectAsync(ApiServerPortSwitch.Second, Cancellation));

        Assert.Equal(ApiServerPortSwitch.Second, await plain.CurrentAsync(Cancellation));
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task RedirectAsync_ToASlot_LocalConnectionsArriveThere()
    {
        var slots = SwitchFor(Service);
        using var first = StartListener(ApiServerPortSwitch.First, "first");
        using var second = StartListener(ApiServerPortSwitch.Second, "second");

        await slots.RedirectAsync(ApiServerPortSwitch.First, Cancellation);
        Assert.Equal("first", await ConnectAsync("127.0.0.1", ComponentPorts.ApiServer));

        await slots.RedirectAsync(ApiServerPortSwitch.Second, Cancellation);
        Assert.Equal("second", await ConnectAsync("127.0.0.1", ComponentPorts.ApiServer));
    }

    [Fact]
    public async Task RedirectAsync_NodeWithBothFamilies_BothAddressesLeadThere()
    {
        _network.Run("ip addr add 10.0.0.1/32 dev lo && ip addr add fd00::1/128 dev lo nodad");
        using var first = StartListener(ApiServerPortSwitch.First, "first");

        var route = Service with { Second = IPAddress.Parse("fd00::1") };
        await SwitchFor(route).RedirectAsync(ApiServerPortSwitch.First, Cancellation);

        Assert.Equal("first", await ConnectAsync("10.0.0.1", ComponentPorts.ApiServer));
        Assert.Equal("first", await ConnectAsync("fd00::1", ComponentPorts.ApiServer));
    }

    [Fact]
    public async Task RedirectAsync_VirtualAddress_LeadsThereWhileTheNodeHasIt()
    {
        _network.Run("ip addr add 10.0.0.1/32 dev lo && ip addr add 10.0.0.10/32 dev lo");
        using var first = StartListener(ApiServerPortSwitch.First, "first");
        var route = Service with { Virtual = [IPAddress.Parse("10.0.0.10"), IPAddress.Parse("10.0.0.11")] };
        var slots = SwitchFor(route);

        await slots.RedirectAsync(ApiServerPortSwitch.First, Cancellation);

        Assert.Equal(ApiServerPortSwitch.First, await slots.CurrentAsync(Cancellation));
        Assert.Equal("first", await ConnectAsync("10.0.0.10", ComponentPorts.ApiServer));
        Assert.Equal("", await ConnectAsync("10.0.0.11", ComponentPorts.ApiServer));
    }

    // What kube-proxy does with the service default/kubernetes when it has chosen this very node.
    [Fact]
    public async Task RedirectAsync_BesideKubeProxy_ServiceArrivesThere()
    {
        const string proxy =
            "add table ip nat; add chain ip nat OUTPUT { type nat hook output priority -100; }; "
            + "add rule ip nat OUTPUT ip daddr 10.96.0.1 tcp dport 443 dnat to 10.0.0.1:6443";
        _network.Run($"ip addr add 10.0.0.1/32 dev lo && ip route add 10.96.0.0/12 dev lo && nft '{proxy}'");
        using var second = StartListener(ApiServerPortSwitch.Second, "second");

        // An earlier release has led the port there by NAT, without a rule for the service.
        var byNat = NftScript.Redirect(ComponentPorts.ApiServer, ApiServerPortSwitch.Second, null, []);
        await _network.Nft.ApplyAsync(byNat, Cancellation);
        Assert.Equal("", await ConnectAsync("10.96.0.1", 443));

        await SwitchFor(Service).RenewAsync(leadsService: true, Cancellation);

        Assert.Equal("second", await ConnectAsync("10.96.0.1", 443));
        Assert.Equal("second", await ConnectAsync("10.0.0.1", ComponentPorts.ApiServer));
        Assert.Equal("second", await ConnectAsync("127.0.0.1", ComponentPorts.ApiServer));
    }

    public void Dispose() => _network.Dispose();

    private ApiServerPortSwitch SwitchFor(KubernetesServiceRoute route) =>
        new([.. _network.Enter, "nft"], () => route, TimeProvider.System);

    private Listener StartListener(int port, string answer)
    {
        var code =
            $"import socket\ns=socket.create_server(('',{port}),family=socket.AF_INET6,dualstack_ipv6=True)\nprint('listening',flush=True)\n"
            + $"while True:\n c,_=s.accept()\n c.sendall(b'{answer}')\n c.close()";
        var process = Run(["python3", "-c", code]);
        Assert.Equal("listening", process.StandardOutput.ReadLine());
        return new Listener(process);
    }

    private async Task<string> ConnectAsync(string address, int port)
    {
        var code = $"import socket\ns=socket.create_connection(('{address}',{port}),5)\nprint(s.recv(64).decode())";
        using var process = Run(["python3", "-c", code]);
        return (await process.StandardOutput.ReadToEndAsync(Cancellation)).Trim();
    }

    private Process Run(IReadOnlyList<string> command)
    {
        string[] all = [.. _network.Enter, .. command];
        return Process.Start(new ProcessStartInfo(all[0], all[1..]) { UseShellExecute = false, RedirectStandardOutput = true })!;
    }

    private sealed class Listener(Process process) : IDisposable
    {
        public void Dispose()
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }
    }
}
