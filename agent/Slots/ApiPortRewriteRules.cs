using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Builds nftables chains that redirect port 6443 to the API server's real port (its slot: 6444 or 6445) without NAT. They rewrite the port
/// after all filters have run, and back before conntrack sees the reply, so firewalls, network policies and conntrack see only port 6443.
/// With NAT they would see the real port, and firewalld would accept the connection without consulting its zones.
/// </summary>
/// <remarks>Loopback addresses are exempt, because probes and the API server itself connect to a slot there.</remarks>
internal static class ApiPortRewriteRules
{
    private const int Port = ComponentPorts.ApiServer;

    /// <summary>The conntrack label that pins a connection to port 6444 when new ones go to 6445. Port 6445 uses the next label.</summary>
    private const int FirstLabel = 100;

    /// <param name="current">The API server port (6444 or 6445) for new connections; null if new connections are not rewritten.</param>
    /// <param name="slots">The API server ports whose open connections are rewritten.</param>
    internal static string Chains(int? current, IReadOnlyList<int> slots) =>
        slots.Count == 0
            ? ""
            : NftScript.Chain(
                "input",
                "filter hook input priority 200",
                [.. ExceptLoopback("daddr"), .. slots.SelectMany(OpenConnections), .. current is { } slot ? NewConnections(slot) : []]
            ) + NftScript.Chain("replies", "filter hook output priority -400", [.. ExceptLoopback("saddr"), .. slots.Select(Replies)]);

    /// <summary>Parses nft's listing of the table, and returns the API server ports (slots) whose connections it rewrites.</summary>
    internal static IReadOnlyList<int> ReadSlots(string? listing) =>
        [
            .. from slot in new[] { ApiServerPortSwitch.First, ApiServerPortSwitch.Second }
            where listing?.Contains(Replies(slot), StringComparison.Ordinal) == true
            select slot,
        ];

    private static int Label(int slot) => FirstLabel + slot - ApiServerPortSwitch.First;

    private static string[] ExceptLoopback(string address) => [$"ip {address} 127.0.0.0/8 accept", $"ip6 {address} ::1 accept"];

    private static string Replies(int slot) => $"tcp sport {slot} tcp sport set {Port}";

    /// <summary>Builds the rules that send new connections, and untracked packets (which have no conntrack label), to the port.</summary>
    private static string[] NewConnections(int slot) =>
        [
            $"tcp dport {Port} ct state new ct label set {Label(slot)} tcp dport set {slot}",
            $"tcp dport {Port} ct state untracked tcp dport set {slot}",
        ];

    /// <summary>Builds the rules that keep open connections on the port and drop direct ones, which would bypass 6443's filters.</summary>
    private static string[] OpenConnections(int slot) =>
        [
            $"tcp dport {slot} tcp flags & (syn | ack) == syn drop",
            $"ct label {Label(slot)} tcp dport {Port} tcp dport set {slot}",
            IcmpError("icmp type destination-unreachable", slot, portAt: 28, unusedAt: 4),
            IcmpError("icmpv6 type packet-too-big", slot, portAt: 48, unusedAt: 66),
        ];

    /// <summary>
    /// Rewrites the source port in the packet that an ICMP error quotes, so that path MTU discovery finds the socket. nft does not update
    /// the checksum, so the rule cancels out the change in an unused 16-bit field: one in the ICMP header, or the quoted urgent pointer.
    /// Both offsets count bytes from the start of the ICMP header.
    /// </summary>
    private static string IcmpError(string type, int slot, int portAt, int unusedAt) =>
        $"ct label {Label(slot)} {type} @th,{portAt * 8},16 {Port} "
        + $"@th,{portAt * 8},16 set {slot} @th,{unusedAt * 8},16 set {ushort.MaxValue - (slot - Port)}";
}
