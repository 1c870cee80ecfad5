using System.Net;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;

namespace Cpctl.NodeLocal;

/// <summary>
/// Lists the machine's IP addresses with getifaddrs(3). .NET's <see cref="NetworkInterface"/> is too slow: it also reads the routing tables
/// and the link speed for each interface, and a node has an interface for each pod.
/// </summary>
internal static partial class InterfaceAddresses
{
    /// <summary>IFF_UP and IFF_RUNNING: the interface is enabled and has a carrier.</summary>
    private const uint UpAndRunning = 0x41;

    private const short Ipv4 = 2;
    private const short Ipv6 = 10;

    /// <summary>The addresses of the interfaces that are up.</summary>
    /// <exception cref="NetworkInformationException">The kernel did not list them.</exception>
    public static IReadOnlyList<IPAddress> Read()
    {
        if (List(out var first) != 0)
            throw new NetworkInformationException(Marshal.GetLastPInvokeError());

        try
        {
            var addresses = new List<IPAddress>();
            for (var next = first; next != 0; )
            {
                var entry = Marshal.PtrToStructure<Entry>(next);
                if ((entry.Flags & UpAndRunning) == UpAndRunning && entry.Address != 0 && Parse(entry.Address) is { } address)
                    addresses.Add(address);
                next = entry.Next;
            }

            return addresses;
        }
        finally
        {
            Free(first);
        }
    }

    /// <summary>Reads a sockaddr_in (ip(7)) or a sockaddr_in6 (ipv6(7)); null for other families.</summary>
    private static IPAddress? Parse(nint socketAddress) =>
        Marshal.ReadInt16(socketAddress) switch
        {
            Ipv4 => new IPAddress(Bytes(socketAddress + 4, 4)),
            Ipv6 => new IPAddress(Bytes(socketAddress + 8, 16), (uint)Marshal.ReadInt32(socketAddress + 24)),
            _ => null,
        };

    private static byte[] Bytes(nint source, int length)
    {
        var bytes = new byte[length];
        Marshal.Copy(source, bytes, 0, length);
        return bytes;
    }

    [LibraryImport("libc", EntryPoint = "getifaddrs", SetLastError = true)]
    private static partial int List(out nint first);

    [LibraryImport("libc", EntryPoint = "freeifaddrs")]
    private static partial void Free(nint first);

    /// <summary>The first fields of struct ifaddrs.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Entry(nint Next, nint Name, uint Flags, nint Address);
}
