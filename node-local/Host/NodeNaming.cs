using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.NodeLocal.Host;

/// <summary>A node's name and address: the given values, or else the machine's host name and primary address.</summary>
public sealed record NodeNaming(string Name, string Ip)
{
    /// <summary>The node's address in the second IP family; null when none was given (see <see cref="In"/>).</summary>
    public string? SecondIp { get; init; }

    /// <summary>
    /// Chooses the node's name and address from the arguments or the machine. If there is no address it is empty, which preflight reports.
    /// </summary>
    /// <param name="ip">One address, or an IPv4 and an IPv6 address separated by a comma.</param>
    public static NodeNaming From(string? name, string? ip, IHost host)
    {
        var given = ip?.Split(',', 2);
        return new(name ?? NodeName.Of(host.HostName), given?[0] ?? host.PrimaryAddress?.ToString() ?? "")
        {
            SecondIp = given?.ElementAtOrDefault(1),
        };
    }

    /// <summary>In a dual-stack cluster, fills in a missing second address from the machine, if the machine has one.</summary>
    public NodeNaming In(ControlPlaneSpec spec, IHost host) =>
        SecondIp is null && Subnets.IsDualStack(spec.Networking) && IPAddress.TryParse(Ip, out var first)
            ? this with
            {
                SecondIp = host.DualStackAddress(first)?.ToString(),
            }
            : this;

    /// <summary>host:port of an API server on this node; IPv6 addresses in brackets.</summary>
    public string Endpoint(int port) =>
        IPAddress.TryParse(Ip, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6
            ? $"[{Ip}]:{port}"
            : $"{Ip}:{port}";
}
