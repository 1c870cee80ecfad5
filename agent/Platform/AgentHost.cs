using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.Platform;

/// <summary>
/// The agent's access to the kernel, apart from files and outgoing connections. The cluster simulation overrides every member. Some members
/// take the real implementation as a delegate, and on a real machine just call it.
/// </summary>
internal abstract class AgentHost
{
    private static readonly AsyncLocal<AgentHost?> Ambient = new();
    private static readonly AgentHost Real = new LinuxOperatingSystem();

    /// <summary>The current async flow's host. It is ambient, not injected, because the installers use the agent's classes too.</summary>
    public static AgentHost Current
    {
        get => Ambient.Value ?? Real;
        set => Ambient.Value = value;
    }

    /// <summary>The machine's uptime, the clock that the host's kubelet-guard script also uses for its deadline.</summary>
    /// <exception cref="IOException">/proc/uptime can't be read.</exception>
    public virtual TimeSpan Uptime =>
        TimeSpan.FromSeconds(double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture));

    /// <summary>The machine's cgroup version, read from the container's cgroup file system; null if there is none.</summary>
    public virtual int? CgroupVersion =>
        File.Exists("/sys/fs/cgroup/cgroup.controllers") ? 2
        : Directory.Exists("/sys/fs/cgroup/memory") ? 1
        : null;

    public virtual IReadOnlyList<NetworkLink> Links => NetworkLink.All;

    /// <summary>Passes each connection of a listening socket to <paramref name="serve"/>, which must dispose it.</summary>
    public static async Task AcceptAsync(Socket listener, Func<Stream, Task> serve, CancellationToken cancellationToken)
    {
        while (true)
            _ = serve(new NetworkStream(await listener.AcceptAsync(cancellationToken), ownsSocket: true));
    }

    /// <summary>Serves a TCP port, or a Unix socket that only root may use, until cancelled.</summary>
    /// <param name="opened">Called once the address accepts connections.</param>
    /// <exception cref="SocketException">The address is in use.</exception>
    public virtual async Task ListenAsync(EndPoint address, Action opened, Func<Stream, Task> serve, CancellationToken cancellationToken)
    {
        var isFile = address is UnixDomainSocketEndPoint;
        using var listener = new Socket(address.AddressFamily, SocketType.Stream, isFile ? ProtocolType.Unspecified : ProtocolType.Tcp);
        listener.Bind(address);
        if (isFile)
            File.SetUnixFileMode(address.ToString()!, FileModes.Secret);
        listener.Listen();
        opened();
        await AcceptAsync(listener, serve, cancellationToken);
    }

    /// <summary>Yields the sender of each datagram that arrives at a UDP port.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public virtual async IAsyncEnumerable<IPAddress> ReceiveAsync(int port, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // This constructor creates a dual-stack socket if the machine has IPv6.
        using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
        var any = new IPEndPoint(socket.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, port);
        socket.Bind(any);
        while (true)
        {
            var received = await socket.ReceiveFromAsync(new byte[1], any, cancellationToken);
            var sender = ((IPEndPoint)received.RemoteEndPoint).Address;
            yield return sender.IsIPv4MappedToIPv6 ? sender.MapToIPv4() : sender;
        }
    }

    /// <summary>Opens a loopback port that forwards connections to the first target that accepts, and returns its number.</summary>
    /// <param name="port">The port to open; 0 for any free port.</param>
    /// <param name="closing">Cancelled when the proxy ends.</param>
    public virtual int OpenProxy(int port, Func<IReadOnlyList<Uri>> targets, Func<int> open, CancellationToken closing) => open();

    public virtual Task ServeMetricsAsync(Func<Task> serve, CancellationToken cancellationToken) => serve();

    public virtual Task<(int ExitCode, string Output, string Error)> RunNftAsync(
        IReadOnlyList<string> arguments,
        string? input,
        Func<Task<(int ExitCode, string Output, string Error)>> run
    ) => run();

    public virtual void ChangePodRoutes(Action change) => change();

    public virtual Task<PhysicalAddress?> FindOwnerAsync(
        ExpiringIpAddress address,
        IReadOnlyCollection<PhysicalAddress> own,
        CancellationToken cancellationToken
    ) => address.FindOwnerAsync(own, cancellationToken);

    public virtual void Renew(ExpiringIpAddress address, TimeSpan lifetime) => address.Renew(lifetime);

    public virtual void Announce(ExpiringIpAddress address) => address.Announce();

    public virtual void Remove(ExpiringIpAddress address) => address.Remove();

    private sealed class LinuxOperatingSystem : AgentHost;
}
