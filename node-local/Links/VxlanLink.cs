using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.NodeLocal.Links;

/// <summary>Creates a VXLAN interface without MAC learning or flooding: it sends only to peers that were added explicitly.</summary>
public static class VxlanLink
{
    /// <summary>The VXLAN network identifier. It differs from Flannel's and Calico's, so that they can share the port.</summary>
    private const uint Identifier = 163;

    private const ushort NewLink = 16;
    private const ushort DeleteLink = 17;
    private const ushort NewNeighbour = 28;
    private const int NoSuchDevice = 19;
    private const uint Up = 1;
    private const byte BridgeFamily = 7;
    private const ushort Permanent = 0x80;
    private const byte Self = 2;

    // The attribute types of a link (IFLA_*), of a VXLAN link (IFLA_VXLAN_*) and of a neighbour (NDA_*).
    private const ushort LinkMac = 1;
    private const ushort LinkName = 3;
    private const ushort LinkMtu = 4;
    private const ushort LinkInfo = 18;
    private const ushort InfoKind = 1;
    private const ushort InfoData = 2;
    private const ushort VxlanId = 1;
    private const ushort VxlanLearning = 7;
    private const ushort VxlanPort = 15;
    private const ushort VxlanLocalIPv6 = 17;
    private const ushort NeighbourAddress = 1;
    private const ushort NeighbourMac = 2;

    private static readonly string Remedy =
        $"Check that the node's kernel has the module vxlan, and that nothing else uses UDP port {ComponentPorts.Vxlan}.";

    /// <summary>Creates the interface, in place of one with the same name, and returns its index.</summary>
    /// <param name="family">The family of the outer packets.</param>
    /// <param name="addresses">The addresses from which the machine itself sends through the interface.</param>
    public static int Create(string name, PhysicalAddress mac, int mtu, AddressFamily family, IEnumerable<IPAddress> addresses)
    {
        Remove(name);
        byte[] settings =
        [
            .. Attribute(VxlanId, RtnetlinkMessage.Bytes(Identifier)),
            .. Attribute(VxlanLearning, [0]),
            .. Attribute(VxlanPort, BitConverter.GetBytes(IPAddress.HostToNetworkOrder((short)ComponentPorts.Vxlan))),
            .. family == AddressFamily.InterNetworkV6 ? Attribute(VxlanLocalIPv6, IPAddress.IPv6Any.GetAddressBytes()) : [],
        ];
        byte[] link =
        [
            .. Link(name, Up),
            .. Attribute(LinkMac, mac.GetAddressBytes()),
            .. Attribute(LinkMtu, RtnetlinkMessage.Bytes((uint)mtu)),
            .. Attribute(LinkInfo, [.. Attribute(InfoKind, Text("vxlan")), .. Attribute(InfoData, settings)]),
        ];
        NetlinkSocket.Change(RtnetlinkMessage.Message(NewLink, RtnetlinkMessage.Create, link), $"create the interface {name}", Remedy);

        // Disable checksum offload, with which VMware's vmxnet3 and some kernels compute wrong checksums for tunnelled packets.
        NetlinkSocket.TryDisableChecksumOffload(Text(name));
        var index = NetworkLink.All.First(created => created.Name == name).Index;
        foreach (var address in addresses)
            NetlinkSocket.Change(RtnetlinkMessage.AddForever(address, index), $"add {address} to {name}", Remedy);
        return index;
    }

    /// <summary>Removes the interface with its routes and peers; does nothing if it is already gone.</summary>
    public static void Remove(string name) =>
        NetlinkSocket.Change(RtnetlinkMessage.Message(DeleteLink, 0, Link(name, 0)), $"remove the interface {name}", Remedy, NoSuchDevice);

    /// <summary>Adds a neighbour entry from the peer's gateway IP to its MAC, and a forwarding entry from the MAC to its machine.</summary>
    public static void AddPeer(int link, IPAddress gateway, PhysicalAddress mac, IPAddress machine)
    {
        Add(BridgeFamily, Self, machine);
        Add(RtnetlinkMessage.Family(gateway), 0, gateway);

        void Add(byte family, byte flags, IPAddress address)
        {
            byte[] neighbour =
            [
                family,
                .. new byte[3],
                .. RtnetlinkMessage.Bytes((uint)link),
                .. BitConverter.GetBytes(Permanent),
                flags,
                0,
                .. Attribute(NeighbourAddress, address.GetAddressBytes()),
                .. Attribute(NeighbourMac, mac.GetAddressBytes()),
            ];
            var message = RtnetlinkMessage.Message(NewNeighbour, RtnetlinkMessage.Create | RtnetlinkMessage.Replace, neighbour);
            NetlinkSocket.Change(message, $"add {machine} as a VXLAN peer", Remedy);
        }
    }

    /// <summary>Encodes struct ifinfomsg for an interface that is identified by its name.</summary>
    private static byte[] Link(string name, uint flags) =>
        [.. new byte[8], .. RtnetlinkMessage.Bytes(flags), .. RtnetlinkMessage.Bytes(flags), .. Attribute(LinkName, Text(name))];

    private static byte[] Attribute(ushort type, byte[] value) => RtnetlinkMessage.Attribute(type, value);

    private static byte[] Text(string text) => Encoding.ASCII.GetBytes($"{text}\0");
}
