using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Cpctl.NodeLocal.Links;

namespace Cpctl.DevCluster.Failover;

/// <summary>
/// Sends an ARP probe for an IPv4 address twenty times a second, and counts the replies by MAC address. It does not rely on what nodes
/// report about themselves.
/// </summary>
public sealed class AddressMonitor : IAsyncDisposable
{
    /// <summary>The offset of the ARP operation's low byte in an Ethernet frame. It is 2 in a reply (RFC 826).</summary>
    private const int OperationOffset = 21;
    private const byte Reply = 2;

    /// <summary>The offset of the ARP target address, which in a reply is the requester's.</summary>
    private const int TargetOffset = 38;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly PeriodicTimer _timer = new(Interval);
    private readonly Task _asking;

    /// <summary>Starts probing immediately.</summary>
    public AddressMonitor(string address) => _asking = AskAsync(IPAddress.Parse(address));

    /// <summary>Requests that exactly one machine answered.</summary>
    public int Answered { get; private set; }

    /// <summary>Requests that several machines answered.</summary>
    public int Conflicts { get; private set; }

    /// <summary>The number of times that the answering machine changed.</summary>
    public int Moves { get; private set; }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _asking;
    }

    private async Task AskAsync(IPAddress address)
    {
        var (link, problem) = NetworkLink.Choose(address, null, NetworkLink.All);
        using var socket = new ExpiringIpAddress(address, link ?? throw new InvalidOperationException(problem), TimeProvider.System).Open();
        PhysicalAddress? last = null;
        while (true)
        {
            socket.Send(ArpNdpFrames.Probe(link.Mac, address));
            if (!await _timer.WaitForNextTickAsync())
                return;

            var owners = Owners(socket, address);
            Conflicts += owners.Count > 1 ? 1 : 0;
            if (owners is [var only])
            {
                Answered++;
                Moves += last?.Equals(only) == false ? 1 : 0;
                last = only;
            }
        }
    }

    private static List<PhysicalAddress> Owners(Socket socket, IPAddress address)
    {
        var owners = new HashSet<PhysicalAddress>();
        var frame = new byte[128];
        while (socket.Available > 0)
        {
            var length = socket.Receive(frame);

            // A reply to a probe has an all-zero target. Replies to the host's kernel belong to other requests.
            var isForProbe = !frame.AsSpan(TargetOffset, 4).ContainsAnyExcept((byte)0);
            if (frame[OperationOffset] == Reply && isForProbe && ArpNdpFrames.OwnerIn(frame.AsSpan(0, length), address) is { } owner)
                owners.Add(owner);
        }

        return [.. owners];
    }
}
