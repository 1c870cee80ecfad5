using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Cpctl.Agent.Platform;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Links;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Programs;

/// <summary>The kernel, as the agent's code sees it from one process.</summary>
internal sealed class SimulatedAgentHost(SimulatedProcess process) : AgentHost
{
    private const int FirstFreePort = 32768;

    private readonly Machine _machine = process.Machine;
    private readonly World _world = process.World;

    public override TimeSpan Uptime => _world.Clock.Elapsed - _machine.BootedAt;

    public override int? CgroupVersion => 2;

    public override IReadOnlyList<NetworkLink> Links => [LinkOf(_machine)];

    public static NetworkLink LinkOf(Machine machine) =>
        new(
            "eth0",
            2,
            new PhysicalAddress([2, 0, .. machine.Address.GetAddressBytes()]),
            [(machine.Address, 16), .. machine.LeasedAddresses.Keys.Where(machine.Has).Select(address => (address, 32))]
        )
        {
            Mtu = 1500,
        };

    public override async Task ListenAsync(EndPoint address, Action opened, Func<Stream, Task> serve, CancellationToken cancellationToken)
    {
        var port = address is IPEndPoint tcp ? tcp.Port : SimulatedNetwork.AgentSocketPort;
        if (!process.TryListen(port, new StreamServer(serve)))
            throw new SocketException((int)SocketError.AddressAlreadyInUse);
        try
        {
            // Commands look for the socket's file.
            if (address is UnixDomainSocketEndPoint)
                await File.WriteAllBytesAsync(process.Paths.AgentSocket, Array.Empty<byte>(), cancellationToken);
            opened();
            await Task.Delay(Timeout.InfiniteTimeSpan, process.Time, cancellationToken);
        }
        finally
        {
            process.Close(port);
        }
    }

    /// <summary>Stands in for the leading operator's announcements: every operator that reaches the machine is heard.</summary>
    public override async IAsyncEnumerable<IPAddress> ReceiveAsync(int port, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            await _world.DelayAsync(10, cancellationToken);
            foreach (var sender in Neighbours().Where(other => other.Ports.ContainsKey(ComponentPorts.Operator)).ToList())
                yield return sender.Address;
        }
    }

    /// <summary>Processes share the port, as with SO_REUSEPORT. The oldest of them gets the connections.</summary>
    public override int OpenProxy(int port, Func<IReadOnlyList<Uri>> targets, Func<int> open, CancellationToken closing)
    {
        var proxies = _machine.Part<Proxies>();
        port = port == 0 ? FirstFreePort + proxies.Opened++ : port;
        var own = (Port: port, Listener: new Listener(process, new Forwarder(() => [.. targets().Select(url => (url.IdnHost, url.Port))])));
        proxies.Open.Add(own);
        process.TryListen(port, own.Listener.Server);
        process.Ending += Close;
        _ = closing.Register(Close);
        return port;

        void Close()
        {
            proxies.Open.Remove(own);
            process.Close(port);
            foreach (var (other, listener) in proxies.Open)
                listener.Process.TryListen(other, listener.Server);
        }
    }

    /// <summary>The metrics port stays closed, because Kestrel has threads and timers of its own.</summary>
    public override Task ServeMetricsAsync(Func<Task> serve, CancellationToken cancellationToken) =>
        Task.Delay(Timeout.InfiniteTimeSpan, process.Time, cancellationToken);

    public override Task<(int ExitCode, string Output, string Error)> RunNftAsync(
        IReadOnlyList<string> arguments,
        string? input,
        Func<Task<(int ExitCode, string Output, string Error)>> run
    ) => Task.FromResult(_machine.Part<Nftables>().Run(process, arguments, input));

    /// <summary>No packet of a pod is modelled, so routes have no effect.</summary>
    public override void ChangePodRoutes(Action change) { }

    public override async Task<PhysicalAddress?> FindOwnerAsync(
        ExpiringIpAddress address,
        IReadOnlyCollection<PhysicalAddress> own,
        CancellationToken cancellationToken
    )
    {
        // The real probe asks several times within half a second.
        var early = Neighbours().FirstOrDefault(other => other.Has(address.Address));
        await _world.DelayAsync(early is null ? 0.5 : 0.001, cancellationToken);
        return (early ?? Neighbours().FirstOrDefault(other => other.Has(address.Address))) is { } owner ? LinkOf(owner).Mac : null;
    }

    public override void Renew(ExpiringIpAddress address, TimeSpan lifetime)
    {
        if (process.IsAlive)
            _machine.LeasedAddresses[address.Address] = _world.Clock.Elapsed + lifetime;
    }

    /// <summary>The network has no ARP caches to update.</summary>
    public override void Announce(ExpiringIpAddress address) { }

    public override void Remove(ExpiringIpAddress address)
    {
        if (process.IsAlive)
            _machine.LeasedAddresses.Remove(address.Address);
    }

    private IEnumerable<Machine> Neighbours() => _world.Machines.Where(other => other != _machine && _world.Reaches(_machine, other));

    private sealed class Proxies
    {
        public List<(int Port, Listener Listener)> Open { get; } = [];

        public int Opened { get; set; }
    }
}
