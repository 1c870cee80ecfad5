using System.Net;
using Cpctl.Api.Contract;
using static Cpctl.NodeLocal.Links.RtnetlinkMessage;

namespace Cpctl.NodeLocal.Links;

/// <summary>A route that cpctl manages in the kernel's main routing table.</summary>
/// <param name="Gateway">The next hop. It need not be in a subnet of the interface.</param>
/// <param name="Link">The kernel's index of the interface.</param>
public sealed record KernelRoute(IPNetwork Destination, IPAddress Gateway, int Link)
{
    /// <summary>The routing protocol number that marks cpctl's routes. No routing daemon has reserved it.</summary>
    private const byte Protocol = 163;

    private const string Remedy = "Compare the nodes' addresses (`kubectl get nodes -o wide`) with `ip route` on this node.";

    private const ushort NewRoute = 24;
    private const ushort DeleteRoute = 25;
    private const ushort GetRoutes = 26;
    private const int NoSuchRoute = 3;

    // The values and offsets of struct rtmsg, and its attribute types (RTA_*).
    private const byte MainTable = 254;
    private const byte Unicast = 1;
    private const uint OnLink = 0x004;
    private const uint Cloned = 0x200;
    private const int PrefixAt = HeaderLength + 1;
    private const int ProtocolAt = HeaderLength + 5;
    private const int FlagsAt = HeaderLength + 8;
    private const int AttributesAt = HeaderLength + 12;
    private const ushort ToAttribute = 1;
    private const ushort LinkAttribute = 4;
    private const ushort ViaAttribute = 5;

    /// <summary>Lists cpctl's IPv4 and IPv6 routes, without the clones in which the kernel caches a path MTU.</summary>
    public static IReadOnlyList<KernelRoute> List() =>
        [
            .. from reply in NetlinkSocket.Exchange(Message(GetRoutes, Dump, new byte[AttributesAt - HeaderLength])).SkipLast(1)
            where reply[ProtocolAt] == Protocol && (BitConverter.ToUInt32(reply, FlagsAt) & Cloned) == 0
            let values = Attributes(reply, AttributesAt)
            where values.ContainsKey(ToAttribute) && values.ContainsKey(ViaAttribute)
            select new KernelRoute(
                new IPNetwork(new IPAddress(values[ToAttribute]), reply[PrefixAt]),
                new IPAddress(values[ViaAttribute]),
                BitConverter.ToInt32(values[LinkAttribute], 0)
            ),
        ];

    /// <summary>Adds the route, or atomically replaces an existing route to the same destination.</summary>
    /// <exception cref="CpctlException">The kernel refused.</exception>
    public void Add() =>
        NetlinkSocket.Change(Message(NewRoute, Create | Replace, Body()), $"add a route to {Destination} via {Gateway}", Remedy);

    /// <exception cref="CpctlException">The kernel refused.</exception>
    public void Remove() =>
        NetlinkSocket.Change(Message(DeleteRoute, 0, Body()), $"remove the route to {Destination}", Remedy, NoSuchRoute);

    private byte[] Body() =>
        [
            Family(Gateway),
            (byte)Destination.PrefixLength,
            0,
            0,
            MainTable,
            Protocol,
            0,
            Unicast,
            .. Bytes(OnLink),
            .. RtnetlinkMessage.Attribute(ToAttribute, Destination.BaseAddress.GetAddressBytes()),
            .. RtnetlinkMessage.Attribute(ViaAttribute, Gateway.GetAddressBytes()),
            .. RtnetlinkMessage.Attribute(LinkAttribute, Bytes((uint)Link)),
        ];
}
