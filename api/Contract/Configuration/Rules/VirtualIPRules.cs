using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates spec.virtualIP: at most one address per IP family. None may be reserved, lie in the pod or service subnet, or be a node's IP.
/// </summary>
internal static class VirtualIPRules
{
    private const string Field = "spec.virtualIP.address";

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var families = new List<IPAddress>();
        foreach (var text in spec.VirtualAddresses)
        {
            if (!IpRange.TryParseAddress(text, out var address))
            {
                yield return new ConfigProblem(
                    Field,
                    $"\"{text}\" is not an IP address",
                    "nodes add it to a network interface",
                    "Write an address without a prefix length, as in 10.0.0.10, or an IPv4 and an IPv6 address with a comma between them."
                );
                continue;
            }

            if (families.Exists(other => other.AddressFamily == address.AddressFamily))
            {
                yield return new ConfigProblem(
                    Field,
                    "has two addresses of one family",
                    "a cluster has one virtual address, or one IPv4 and one IPv6 address",
                    "Remove one."
                );
            }

            families.Add(address);
            if (NetworkRules.IsReserved(address))
            {
                yield return new ConfigProblem(
                    Field,
                    $"{text} can't be used",
                    "it is a loopback, link-local or multicast address",
                    "Choose a free address of the nodes' network."
                );
            }

            if (
                (Subnets.Containing(spec.Networking.PodSubnet, address) ?? Subnets.Containing(spec.Networking.ServiceSubnet, address)) is
                { } range
            )
            {
                yield return new ConfigProblem(
                    Field,
                    $"{text} is inside the cluster's own range {range}",
                    "only pods and services have addresses in it",
                    "Choose a free address of the nodes' network."
                );
            }
        }
    }

    /// <summary>
    /// Rejects the removal of a virtual IP that is the cluster's endpoint, because kubeconfigs and nodes reach the API there.
    /// </summary>
    public static IEnumerable<ConfigProblem> CheckChange(ControlPlaneSpec from, ControlPlaneSpec to)
    {
        // Check the old spec's endpoint even if the new spec changes it: the cluster uses the old endpoint until the new one works.
        var endpoint = from.ControlPlaneEndpoint ?? "";
        var host = endpoint[..Math.Max(endpoint.LastIndexOf(':'), 0)].Trim('[', ']');
        if (from.VirtualAddresses.Contains(host, StringComparer.Ordinal) && !to.VirtualAddresses.Contains(host, StringComparer.Ordinal))
        {
            yield return new ConfigProblem(
                Field,
                $"no longer contains {host}",
                "it is the cluster's endpoint: nobody would reach the API",
                $"Write {host} again. To remove it, move the endpoint first."
            );
        }
    }

    public static IEnumerable<ConfigProblem> CheckNodeAddress(ControlPlaneSpec spec, IPAddress address)
    {
        if (spec.VirtualAddresses.Any(text => IpRange.TryParseAddress(text, out var own) && own.Equals(address)))
        {
            yield return new ConfigProblem(
                Field,
                $"{address} is a node's own address",
                "the virtual address moves between nodes",
                "Choose an address that no machine has."
            );
        }
    }
}
