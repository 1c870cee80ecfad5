using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Networking;

/// <summary>The way of one connection. As with conntrack, it stays the same when redirects change.</summary>
/// <param name="Address">The address that was dialled; null for loopback.</param>
/// <param name="Port">The port after redirection.</param>
/// <param name="Proxy">The process that forwards the connection, if any.</param>
internal sealed record Route(Machine From, IPAddress? Address, int Port, Listener Listener, SimulatedProcess? Proxy = null)
{
    public Machine To => Listener.Process.Machine;

    /// <summary>Whether packets vanish, so that neither an answer nor a reset arrives.</summary>
    public bool IsSilent => !From.World.Reaches(From, Via) || !From.World.Reaches(Via, To) || (Address is not null && !To.Has(Address));

    public bool IsAlive => Listener.Process.IsAlive && Proxy?.IsAlive != false;

    public bool IsListening => IsAlive && ReferenceEquals(To.Ports.GetValueOrDefault(Port), Listener);

    private Machine Via => Proxy?.Machine ?? From;

    /// <param name="error">Why there is no route. TimedOut means that nothing answers at all.</param>
    public static Route? Find(Machine from, string host, int port, out SocketError error)
    {
        error = SocketError.HostNotFound;
        if (!IPAddress.TryParse(host, out var address) && host != "localhost")
            return null;

        error = SocketError.TimedOut;
        address = address is null || IPAddress.IsLoopback(address) ? null : address;
        var to = address is null || from.Has(address) ? from : from.World.Machines.Find(one => one.Has(address) && Reaches(one));
        if (to is null || !from.IsOn)
            return null;

        error = SocketError.ConnectionRefused;

        // Only the API server's loopback connections to etcd are redirected. The node's address always leads to the member itself.
        port = port == ComponentPorts.EtcdClients && address is not null ? port : to.Redirects.GetValueOrDefault(port, port);
        if (to.Ports.GetValueOrDefault(port) is not { } listener)
            return null;
        if (listener.Server is not Forwarder forwarder)
            return new(from, address, port, listener);

        var upstream = forwarder.Targets.Select(target => Find(to, target.Host, target.Port, out _)).FirstOrDefault(one => one is not null);
        return upstream is null ? null : upstream with { From = from, Proxy = listener.Process };

        bool Reaches(Machine other) => from.World.Reaches(from, other);
    }

    /// <summary>Connects as the kernel does, which repeats an unanswered SYN for about two minutes.</summary>
    /// <returns>The route, or why there is none: OperationAborted after a cancellation.</returns>
    public static async Task<(Route? Route, SocketError Error)> OpenAsync(
        SimulatedProcess client,
        string host,
        int port,
        CancellationToken cancellationToken
    )
    {
        for (var pause = 1; ; pause *= 2)
        {
            await Task.Delay(Latency(client.Machine, client.Machine), client.Time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
                return (null, SocketError.OperationAborted);

            var error = SocketError.TimedOut;
            var route = client.IsAlive ? Find(client.Machine, host, port, out error) : null;
            if (error != SocketError.TimedOut || pause > 64)
                return (route, error);

            await client.World.DelayAsync(pause, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The time of one way, in whole milliseconds because Task.Delay drops fractions.</summary>
    public static TimeSpan Latency(Machine from, Machine to) =>
        from == to
            ? TimeSpan.FromMilliseconds(1)
            : TimeSpan.FromMilliseconds(from.World.Random.Next(1, 4))
                + from.Part<NetworkFaults>().ExtraLatency
                + to.Part<NetworkFaults>().ExtraLatency;
}

/// <summary>A TCP proxy. It passes each connection to the first target that accepts it.</summary>
internal sealed class Forwarder(Func<IReadOnlyList<(string Host, int Port)>> targets) : Server
{
    public IReadOnlyList<(string Host, int Port)> Targets => targets();
}

/// <summary>The faults of one machine's connections.</summary>
internal sealed class NetworkFaults
{
    /// <summary>How many of the machine's next writes take effect but get no answer. Unix sockets lose none.</summary>
    public int LostAnswers { get; set; }

    /// <summary>Added to each way between this machine and another.</summary>
    public TimeSpan ExtraLatency { get; set; }
}
