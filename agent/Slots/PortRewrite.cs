using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Builds the nftables chains that lead port 6443 to a slot without NAT. They rewrite the port after every filter has seen a packet, and
/// rewrite it back before conntrack sees the reply. Firewalls, network policies and conntrack therefore see only port 6443. NAT would show
/// them the slot, and firewalld accepts every translated connection before it consults its zones.
/// </summary>
/// <remarks>Loopback addresses are exempt, because probes and the API server itself connect to a slot there.</remarks>
internal static class PortRewrite
{
    private const int Port = ComponentPorts.ApiServer;

    /// <summary>The first slot's conntrack label, which keeps a connection on that slot after a switch. The second has the next.</summary>
    private const int FirstLabel = 100;

    /// <param name="current">The slot for new connections; null leaves them alone.</param>
    /// <param name="slots">The slots whose connections are rewritten.</param>
    internal static string Chains(int? current, IReadOnlyList<int> slots) =>
        slots.Count == 0
            ? ""
            : NftScript.Chain(
                "input",
                "filter hook input priority 200",
                [.. ExceptLoopback("daddr"), .. slots.SelectMany(OpenConnections), .. current is { } slot ? NewConnections(slot) : []]
            ) + NftScript.Chain("replies", "filter hook output priority -400", [.. ExceptLoopback("saddr"), .. slots.Select(Replies)]);

    /// <summary>Returns the slots whose connections the listed table rewrites.</summary>
    internal static IReadOnlyList<int> ReadSlots(string? listing) =>
        [
            .. from slot in new[] { ApiServerSlots.First, ApiServerSlots.Second }
            where listing?.Contains(Replies(slot), StringComparison.Ordinal) == true
            select slot,
        ];

    private static int Label(int slot) => FirstLabel + slot - ApiServerSlots.First;

    private static string[] ExceptLoopback(string address) => [$"ip {address} 127.0.0.0/8 accept", $"ip6 {address} ::1 accept"];

    private static string Replies(int slot) => $"tcp sport {slot} tcp sport set {Port}";

    /// <summary>Packets that a network plugin takes out of conntrack have no label, so they always go to the current slot.</summary>
    private static string[] NewConnections(int slot) =>
        [
            $"tcp dport {Port} ct state new ct label set {Label(slot)} tcp dport set {slot}",
            $"tcp dport {Port} ct state untracked tcp dport set {slot}",
        ];

    /// <summary>The first rule closes the slot itself, which would otherwise be a way around a firewall's rule for port 6443.</summary>
    private static string[] OpenConnections(int slot) =>
        [
            $"tcp dport {slot} tcp flags & (syn | ack) == syn drop",
            $"ct label {Label(slot)} tcp dport {Port} tcp dport set {slot}",
            IcmpError("icmp type destination-unreachable", slot, portAt: 28, unusedAt: 4),
            IcmpError("icmpv6 type packet-too-big", slot, portAt: 48, unusedAt: 66),
        ];

    /// <summary>
    /// Rewrites the source port in the packet that an ICMP error quotes; otherwise path MTU discovery would not find the socket. nft does
    /// not update the checksum for that, so the rule writes the opposite difference into an unused word: ICMP's own, or the quoted urgent
    /// pointer. Both offsets are bytes from the ICMP header.
    /// </summary>
    private static string IcmpError(string type, int slot, int portAt, int unusedAt) =>
        $"ct label {Label(slot)} {type} @th,{portAt * 8},16 {Port} "
        + $"@th,{portAt * 8},16 set {slot} @th,{unusedAt * 8},16 set {ushort.MaxValue - (slot - Port)}";
}
