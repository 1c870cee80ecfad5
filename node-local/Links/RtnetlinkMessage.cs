using System.Net;
using System.Net.Sockets;

namespace Cpctl.NodeLocal.Links;

/// <summary>Encodes rtnetlink(7) messages, and builds those for addresses. cpctl's image has no `ip` program.</summary>
internal static class RtnetlinkMessage
{
    public const int HeaderLength = 16;
    public const ushort Replace = 0x100;
    public const ushort Dump = 0x300;
    public const ushort Create = 0x400;

    private const ushort NewAddress = 20;
    private const ushort DeleteAddress = 21;
    private const ushort Request = 0x001;
    private const ushort Acknowledge = 0x004;

    // The netlink attribute types (IFA_*) and address flags (IFA_F_*).
    private const ushort Address = 1;
    private const ushort Local = 2;
    private const ushort Lifetimes = 6;
    private const ushort Flags = 8;
    private const uint NoDuplicateDetection = 0x02;
    private const uint NoPrefixRoute = 0x200;

    private const byte IPv4 = 2;
    private const byte IPv6 = 10;

    /// <summary>
    /// Adds the address or renews its lifetime. It is marked deprecated, so outgoing connections do not use it as their source.
    /// </summary>
    public static byte[] Add(IPAddress address, int link, uint seconds) =>
        Of(
            NewAddress,
            Create | Replace,
            address,
            link,
            [
                .. Attribute(Lifetimes, [.. Bytes(0), .. Bytes(seconds), .. Bytes(0), .. Bytes(0)]),
                // Skip duplicate address detection, which would leave the address unreachable for a second.
                .. address.AddressFamily == AddressFamily.InterNetworkV6
                    ? Attribute(Flags, Bytes(NoDuplicateDetection | NoPrefixRoute))
                    : [],
            ]
        );

    /// <summary>Adds an address without a lifetime and without a route.</summary>
    public static byte[] AddForever(IPAddress address, int link) =>
        Of(NewAddress, Create | Replace, address, link, Attribute(Flags, Bytes(NoDuplicateDetection | NoPrefixRoute)));

    public static byte[] Remove(IPAddress address, int link) => Of(DeleteAddress, 0, address, link, []);

    public static byte[] Message(ushort type, int flags, byte[] body) =>
        [
            .. Bytes((uint)body.Length + HeaderLength),
            .. BitConverter.GetBytes(type),
            .. BitConverter.GetBytes((ushort)(Request | Acknowledge | flags)),
            .. Bytes(1),
            .. Bytes(0),
            .. body,
        ];

    public static byte[] Attribute(ushort type, byte[] value) =>
        [
            .. BitConverter.GetBytes((ushort)(value.Length + 4)),
            .. BitConverter.GetBytes(type),
            .. value,
            .. new byte[Padded(value.Length) - value.Length],
        ];

    /// <summary>Decodes the attributes of a message, which begin at the given offset.</summary>
    public static Dictionary<ushort, byte[]> Attributes(byte[] message, int start)
    {
        Dictionary<ushort, byte[]> values = [];
        for (var at = start; at < message.Length; at += Padded(BitConverter.ToUInt16(message, at)))
            values[BitConverter.ToUInt16(message, at + 2)] = message[(at + 4)..(at + BitConverter.ToUInt16(message, at))];
        return values;
    }

    public static int Padded(int length) => (length + 3) & ~3;

    public static byte Family(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? IPv4 : IPv6;

    public static byte[] Bytes(uint number) => BitConverter.GetBytes(number);

    private static byte[] Of(ushort type, int flags, IPAddress address, int link, byte[] more)
    {
        var bytes = address.GetAddressBytes();
        byte[] body =
        [
            Family(address),
            (byte)(bytes.Length * 8),
            0,
            0,
            .. Bytes((uint)link),
            .. Attribute(Local, bytes),
            .. Attribute(Address, bytes),
            .. more,
        ];
        return Message(type, flags, body);
    }
}
