using System.Net;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that the node's address is one of this machine's and not loopback, because certificates and etcd's peer URL carry it. With dual
/// stack, the node has one of each family.
/// </summary>
internal static class NodeAddressCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "node-address",
            Severity.Error,
            "the node's address belongs to this machine, and is outside the ranges of pods and Services. "
                + "With dual stack, the node has one of each family. `spec.virtualIP` is in one of its networks",
            Run
        )
        {
            CanBeIgnored = false,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        Find(subject.NodeIp, machine.Host) is { } finding
            ? [finding]
            : [.. OfFirst(subject), .. OfSecond(subject, machine.Host), .. OfVirtual(subject, machine.Host)];

    private static IEnumerable<Finding> OfFirst(PreflightInput subject) =>
        Clashes(subject, subject.NodeIp)
            .Concat(
                subject.Spec is { } spec
                    ? ControlPlaneRules.CheckNodeAddressFamily(spec, IPAddress.Parse(subject.NodeIp)).Select(ToFinding)
                    : []
            );

    private static IEnumerable<Finding> OfSecond(PreflightInput subject, IHost host)
    {
        bool? isDualStack = subject.Spec is { } spec ? Subnets.IsDualStack(spec.Networking) : null;
        var (first, other) = (subject.NodeIp, subject.NodeIp.Contains(':', StringComparison.Ordinal) ? "IPv4" : "IPv6");
        if (subject.SecondIp is not { } text)
        {
            return isDualStack != true
                ? []
                :
                [
                    Finding.Error(
                        $"the cluster has both address families, and the interface with {first} has no lasting {other} address",
                        $"Give it a static {other} address, or specify one of this machine with --node-ip {first},ADDRESS."
                    ),
                ];
        }

        if (isDualStack == false)
        {
            return
            [
                Finding.Error(
                    $"the cluster has one address family, and {text} is a second address",
                    $"Specify one address: --node-ip {first}."
                ),
            ];
        }
        if (Find(text, host) is { } finding)
            return [finding];
        return text.Contains(':', StringComparison.Ordinal) == first.Contains(':', StringComparison.Ordinal)
            ?
            [
                Finding.Error(
                    $"{first} and {text} are of one address family",
                    $"Specify an {other} address as the second with --node-ip {first},ADDRESS."
                ),
            ]
            : Clashes(subject, text);
    }

    /// <summary>Checks that this machine has an interface for the API's virtual IP. Every control-plane node needs one.</summary>
    private static IEnumerable<Finding> OfVirtual(PreflightInput subject, IHost host)
    {
        foreach (var text in subject.Spec?.VirtualAddresses ?? [])
        {
            if (
                IpAddressRules.TryParse(text, out var address)
                && NetworkLink.Choose(address, subject.Spec!.VirtualIP!.Interface, host.Links).Problem is { } problem
            )
            {
                yield return Finding.Error(
                    $"spec.virtualIP: {problem}",
                    "Choose a free address of the network that all control-plane nodes share."
                );
            }
        }
    }

    /// <summary>Reports an error if the pod CIDR or the Service CIDR contains the node's address.</summary>
    private static IEnumerable<Finding> Clashes(PreflightInput subject, string address) =>
        subject.Spec is { } spec ? ControlPlaneRules.CheckNodeAddress(spec, IPAddress.Parse(address)).Select(ToFinding) : [];

    private static Finding ToFinding(ConfigProblem problem) =>
        Finding.Error($"{problem.Path}: {problem.What}; {problem.Why}", problem.Remedy);

    private static Finding? Find(string text, IHost host)
    {
        if (text.Length == 0)
        {
            return Finding.Error(
                "this machine has only a loopback address",
                "Configure the network, or specify the address with --node-ip."
            );
        }
        if (!IpAddressRules.TryParse(text, out var address))
            return Finding.Error($"'{text}' is not an IP address", "Specify an address of this machine with --node-ip.");
        if (IPAddress.IsLoopback(address))
        {
            return Finding.Error(
                $"{address} is a loopback address, which other nodes can't reach",
                "Specify another address with --node-ip."
            );
        }
        if (!IpAddressRules.IsUsable(address))
        {
            return Finding.Error(
                $"{address} can't be the address of a node: it embeds another address, or other nodes can't reach it",
                "Specify an IPv4 address or a native IPv6 address of this machine with --node-ip."
            );
        }
        if (host.Addresses.Contains(address))
            return null;
        return Finding.Error(
            $"no interface of this machine has the address {address}",
            $"Specify one of these with --node-ip: {string.Join(", ", host.Addresses.Where(own => !IPAddress.IsLoopback(own)))}"
        );
    }
}
