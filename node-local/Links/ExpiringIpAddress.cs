using System.ComponentModel;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Cpctl.NodeLocal.Links;

/// <summary>
/// An address that stays on this machine only while it is renewed. The kernel removes it on expiry, even if the process dies.
/// </summary>
/// <param name="address">Added as a /32 or /128, so nothing else on the machine changes.</param>
/// <param name="link">The interface that carries the address.</param>
public sealed class ExpiringIpAddress(IPAddress address, NetworkLink link, TimeProvider time)
{
    private const int Probes = 3;
    private static readonly TimeSpan BetweenProbes = TimeSpan.FromMilliseconds(150);

    public IPAddress Address => address;

    public NetworkLink Link => link;

    /// <summary>
    /// Probes whether another machine has the address. It waits only half a second, less than RFC 5227 asks, because clients are waiting.
    /// </summary>
    /// <param name="own">This machine's MAC addresses. Replies from them are ignored, as it may reply through another interface.</param>
    /// <returns>The other machine's MAC address; null when nobody answered.</returns>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public async Task<PhysicalAddress?> FindOwnerAsync(IReadOnlyCollection<PhysicalAddress> own, CancellationToken cancellationToken)
    {
        using var socket = Open();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answer = ListenAsync(socket, own, stop.Token);
        for (var i = 0; i < Probes && !answer.IsCompleted; i++)
        {
            socket.Send(ArpNdpFrames.Probe(link.Mac, address));
            await Task.WhenAny(answer, Task.Delay(BetweenProbes, time, cancellationToken));
        }

        await stop.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return await answer;
    }

    /// <summary>Adds the address, or extends its lifetime.</summary>
    /// <param name="lifetime">Counted from now, in whole seconds; the kernel may remove the address a second late.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Renew(TimeSpan lifetime)
    {
        if (NetlinkSocket.Apply(RtnetlinkMessage.Add(address, link.Index, (uint)lifetime.TotalSeconds)) is not 0 and var error)
            throw new IOException($"{address} can't be added to {link.Name}: {new Win32Exception(error).Message}");
    }

    /// <summary>Removes the address; does nothing if it is already gone.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Remove()
    {
        if (NetlinkSocket.Apply(RtnetlinkMessage.Remove(address, link.Index)) is not (0 or NetlinkSocket.NoSuchAddress) and var error)
            throw new IOException($"{address} can't be removed from {link.Name}: {new Win32Exception(error).Message}");
    }

    /// <summary>Announces to the network that this machine now has the address.</summary>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public void Announce()
    {
        using var socket = Open();
        socket.Send(ArpNdpFrames.Announcement(link.Mac, address));
    }

    /// <summary>Opens a packet socket on the interface, for ARP or IPv6 frames according to the address family.</summary>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public Socket Open()
    {
        var protocol = ArpNdpFrames.ProtocolOf(address);
        var socket = new Socket(AddressFamily.Packet, SocketType.Raw, (ProtocolType)(ushort)IPAddress.HostToNetworkOrder((short)protocol));
        try
        {
            socket.Bind(new PacketSocketAddress(link.Index, protocol));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<PhysicalAddress?> ListenAsync(
        Socket socket,
        IReadOnlyCollection<PhysicalAddress> own,
        CancellationToken cancellationToken
    )
    {
        var frame = new byte[2048];
        try
        {
            while (true)
            {
                var length = await socket.ReceiveAsync(frame, cancellationToken);
                if (ArpNdpFrames.OwnerIn(frame.AsSpan(0, length), address) is { } owner && !own.Contains(owner))
                    return owner;
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
