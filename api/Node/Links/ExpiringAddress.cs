using System.ComponentModel;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Cpctl.Api.Node.Links;

/// <summary>
/// An address that this machine has only while somebody renews it: the kernel takes it away by itself, whatever becomes of the process.
/// </summary>
/// <param name="address">Without a network: nothing else of the machine changes.</param>
/// <param name="link">Where it is.</param>
/// <param name="time">Clock.</param>
public sealed class ExpiringAddress(IPAddress address, NetworkLink link, TimeProvider time)
{
    private const int Probes = 3;
    private static readonly TimeSpan BetweenProbes = TimeSpan.FromMilliseconds(150);

    public IPAddress Address => address;

    public NetworkLink Link => link;

    /// <summary>
    /// Asks the network whether another machine has the address. It waits less than RFC 5227 wants, because clients wait meanwhile: half a
    /// second.
    /// </summary>
    /// <param name="own">MAC addresses of this machine: it may answer by another interface.</param>
    /// <param name="cancellationToken">Ends the question.</param>
    /// <returns>The other machine's MAC address; null when nobody answered.</returns>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public async Task<PhysicalAddress?> FindOwnerAsync(IReadOnlyCollection<PhysicalAddress> own, CancellationToken cancellationToken)
    {
        using var socket = Open();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answer = ListenAsync(socket, own, stop.Token);
        for (var i = 0; i < Probes && !answer.IsCompleted; i++)
        {
            socket.Send(LinkFrames.Probe(link.Mac, address));
            await Task.WhenAny(answer, Task.Delay(BetweenProbes, time, cancellationToken));
        }

        await stop.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
        return await answer;
    }

    /// <summary>Adds the address, or lets it live on.</summary>
    /// <param name="lifetime">From now on, in whole seconds; the kernel may need one more.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Renew(TimeSpan lifetime)
    {
        if (KernelAddresses.Apply(AddressMessage.Add(address, link.Index, (uint)lifetime.TotalSeconds)) is not 0 and var error)
            throw new IOException($"{address} can't be added to {link.Name}: {new Win32Exception(error).Message}");
    }

    /// <summary>Takes the address away; nothing happens when it is gone.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Remove()
    {
        if (KernelAddresses.Apply(AddressMessage.Remove(address, link.Index)) is not (0 or KernelAddresses.NoSuchAddress) and var error)
            throw new IOException($"{address} can't be removed from {link.Name}: {new Win32Exception(error).Message}");
    }

    /// <summary>Tells everybody on the network that the address is here now.</summary>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public void Announce()
    {
        using var socket = Open();
        socket.Send(LinkFrames.Announcement(link.Mac, address));
    }

    /// <summary>A socket for the frames of the interface that concern addresses of this family.</summary>
    /// <exception cref="SocketException">The interface is down, or this process may not send frames.</exception>
    public Socket Open()
    {
        var protocol = LinkFrames.ProtocolOf(address);
        var socket = new Socket(AddressFamily.Packet, SocketType.Raw, (ProtocolType)(ushort)IPAddress.HostToNetworkOrder((short)protocol));
        try
        {
            socket.Bind(new LinkEndPoint(link.Index, protocol));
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
                if (LinkFrames.OwnerIn(frame.AsSpan(0, length), address) is { } owner && !own.Contains(owner))
                    return owner;
            }
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
