using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cpctl.NodeLocal;

/// <summary>
/// Gives a process access to its machine's IP addresses, disk syncs and gRPC channels. Simulations replace it with a subclass.
/// </summary>
public abstract class HostPlatform
{
    private static readonly HostPlatform Real = new RealHostPlatform();
    private static readonly AsyncLocal<HostPlatform?> Ambient = new();

    /// <summary>The real platform, unless a simulation has set another for this async context.</summary>
    public static HostPlatform Current
    {
        get => Ambient.Value ?? Real;
        set => Ambient.Value = value;
    }

    /// <summary>The addresses of every interface that is up, including loopback.</summary>
    public virtual IReadOnlyList<IPAddress> Addresses() => InterfaceAddresses.Read();

    /// <summary>The stable address of a family on the interface that has <paramref name="first"/>; null if there is none.</summary>
    public virtual IPAddress? AddressBeside(IPAddress first, AddressFamily family) => DualStackAddress.Beside(first, family);

    /// <summary>
    /// Returns the source address of the route to a destination; null without a route. It connects a UDP socket, which sends no packet.
    /// </summary>
    public virtual IPAddress? SourceTowards(IPAddress destination)
    {
        try
        {
            using var socket = new Socket(destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(destination, 9);
            return (socket.LocalEndPoint as IPEndPoint)?.Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>The mount table, as in proc_pid_mountinfo(5).</summary>
    public virtual IEnumerable<string> Mounts() => File.ReadLines("/proc/self/mountinfo");

    public virtual long FreeBytes(string directory) => new DriveInfo(directory).AvailableFreeSpace;

    /// <summary>Makes a file's content durable.</summary>
    public virtual void Sync(FileStream file) => file.Flush(flushToDisk: true);

    /// <summary>Makes a rename or a deletion in a directory durable.</summary>
    public virtual void SyncDirectory(string directory) => LibC.SyncDirectory(directory);

    /// <summary>Creates a gRPC channel, which connects at its first call. The channel implements <see cref="IDisposable"/>.</summary>
    public virtual ChannelBase Channel(Uri address, GrpcChannelOptions options) => GrpcChannel.ForAddress(address, options);

    private sealed class RealHostPlatform : HostPlatform;
}
