using System.Net;
using System.Net.Sockets;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Sends this node's connections to the Service default/kubernetes straight to the local API server. Without this, kube-proxy would DNAT
/// some to this node's port 6443, where nothing listens: the kernel does not apply cpctl's NAT redirect from 6443 as a second DNAT.
/// </summary>
/// <param name="Node">The node's address.</param>
/// <param name="Service">The service's address, of the same family; null to leave the service to kube-proxy.</param>
internal sealed record KubernetesServiceRoute(IPAddress Node, IPAddress? Service)
{
    private const int ServicePort = 443;

    /// <summary>
    /// The node's address of the second IP family on a dual-stack node; otherwise null. The kubernetes Service has an address only in the
    /// first family.
    /// </summary>
    public IPAddress? Second { get; init; }

    /// <summary>The virtual addresses that the node may hold, at most one per family.</summary>
    public IReadOnlyList<IPAddress> Virtual { get; init; } = [];

    /// <summary>
    /// Reads the route from the settings on disk. Null when they are missing or unreadable, because the redirect must work without them.
    /// </summary>
    public static KubernetesServiceRoute? TryRead(NodePaths paths)
    {
        try
        {
            if (RevisionSettingsFile.TryRead(paths) is not { } settings || NodeIdentity.TryLoad(paths) is not { } node)
                return null;
            var address = IPAddress.Parse(node.Ip);
            var service = IPAddress.Parse(ServiceNetwork.Address(settings.Networking.ServiceSubnet, 1));
            return service.AddressFamily == address.AddressFamily
                ? new KubernetesServiceRoute(address, service)
                {
                    Second = node.SecondIp is { } second ? IPAddress.Parse(second) : null,
                    Virtual = [.. settings.VirtualAddresses.Select(IPAddress.Parse)],
                }
                : null;
        }
        catch (Exception e) when (e is InvalidDataException or FormatException or IOException)
        {
            return null;
        }
    }

    /// <summary>The DNAT rule, if any, that sends the Service's connections to a port of this node.</summary>
    public IEnumerable<string> ServiceRules(int port) => Service is null ? [] : [Rule(Service, ServicePort, Node, port)];

    /// <summary>
    /// The DNAT rules for each address family. The node's own address gets a DNAT rule too, because nft's "redirect" drops packets that
    /// arrive on an interface without an IP address, and some network plugins connect pods through such interfaces.
    /// </summary>
    public IEnumerable<string> Rules(int slot) =>
        [
            .. ServiceRules(slot),
            Rule(Node, ComponentPorts.ApiServer, Node, slot),
            .. Second is null ? [] : new[] { Rule(Second, ComponentPorts.ApiServer, Second, slot) },
            .. from address in Virtual
            from node in new[] { Node, Second }
            where node?.AddressFamily == address.AddressFamily
            select WhileHere(address, node, slot),
        ];

    /// <summary>
    /// The DNAT rule that sends API connections for the virtual IP to this node's API server. It matches only while this node holds the
    /// virtual IP; otherwise connections go to the node that does.
    /// </summary>
    private static string WhileHere(IPAddress address, IPAddress node, int slot) =>
        $"{Family(node)} daddr {address} tcp dport {ComponentPorts.ApiServer} "
        + $"fib daddr type local dnat {Family(node)} to {new IPEndPoint(node, slot)}";

    private static string Family(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? "ip6" : "ip";

    private static string Rule(IPAddress address, int port, IPAddress node, int slot) =>
        $"{Family(node)} daddr {address} tcp dport {port} dnat {Family(node)} to {new IPEndPoint(node, slot)}";
}
