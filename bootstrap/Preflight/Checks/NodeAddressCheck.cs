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
            FindingSeverity.Error,
            "the node's address belongs to this machine, and is outside the ranges of pods and Services. "
                + "With dual stack, the node has one of each family. `spec.virtualIP` is in one of its networks",
            Run
        )
        {
            CanBeIgnored = false,
        };

    private static IEnumerable<CheckFinding> Run(PreflightInput subject, PreflightMachine machine) =>
        Find(subject.NodeIp, machine.Host) is { } finding
            ? [finding]
            : [.. OfFirst(subject), .. OfSecond(subject, machine.Host), .. OfVirtual(subject, machine.Host)];

    private static IEnumerable<CheckFinding> OfFirst(PreflightInput subject) =>
        Clashes(subject, subject.NodeIp)
            .Concat(
                subject.Spec is { } spec
                    ? ControlPlaneRules.CheckNodeAddressFamily(spec, IPAddress.Parse(subject.NodeIp)).Select(ToFinding)
                    : []
            );

    private static IEnumerable<CheckFinding> OfSecond(PreflightInput subject, IHost host)
    {
        bool? isDualStack = subject.Spec is { } spec ? SubnetListParser.IsDualStack(spec.Networking) : null;
        var (first, other) = (subject.NodeIp, subject.NodeIp.Contains(':', StringComparison.Ordinal) ? "IPv4" : "IPv6");
        if (subject.SecondIp is not { } text)
        {
            return isDualStack != true
                ? []
                :
                [
                    CheckFinding.Error(
                        $"the cluster has both address families, and the interface with {first} has no lasting {other} address",
                        $"Give it a static {other} address, or specify one of this machine with --node-ip {first},ADDRESS."
                    ),
                ];
        }

        if (isDualStack == false)
        {
            return
            [
                CheckFinding.Error(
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
                CheckFinding.Error(
                    $"{first} and {text} are of one address family",
                    $"Specify an {other} address as the second with --node-ip {first},ADDRESS."
                ),
            ]
            : Clashes(subject, text);
    }

    /// <summary>Checks that this machine has an interface for the API's virtual IP. Every control-plane node needs one.</summary>
    private static IEnumerable<CheckFinding> OfVirtual(PreflightInput subject, IHost host)
    {
        foreach (var text in subject.Spec?.VirtualAddresses ?? [])
        {
            if (
                IpAddressRules.TryParse(text, out var address)
                && NetworkLink.Choose(address, subject.Spec!.VirtualIP!.Interface, host.Links).Problem is { } problem
            )
            {
                yield return CheckFinding.Error(
                    $"spec.virtualIP: {problem}",
                    "Choose a free address of the network that all control-plane nodes share."
                );
            }
        }
    }

    /// <summary>Reports an error if the pod CIDR or the Service CIDR contains the node's address.</summary>
    private static IEnumerable<CheckFinding> Clashes(PreflightInput subject, string address) =>
        subject.Spec is { } spec ? ControlPlaneRules.CheckNodeAddress(spec, IPAddress.Parse(address)).Select(ToFinding) : [];

    private static CheckFinding ToFinding(ConfigProblem problem) =>
        CheckFinding.Error($"{problem.Path}: {problem.What}; {problem.Why}", problem.Remedy);

    private static CheckFinding? Find(string text, IHost host)
    {
        if (text.Length == 0)
        {
            return CheckFinding.Error(
                "this machine has only a loopback address",
                "Configure the network, or specify the address with --node-ip."
            );
        }
        if (!IpAddressRules.TryParse(text, out var address))
            return CheckFinding.Error($"'{text}' is not an IP address", "Specify an address of this machine with --node-ip.");
        if (IPAddress.IsLoopback(address))
        {
            return CheckFinding.Error(
                $"{address} is a loopback address, which other nodes can't reach",
                "Specify another address with --node-ip."
            );
        }
        if (!IpAddressRules.IsUsable(address))
        {
            return CheckFinding.Error(
                $"{address} can't be the address of a node: it embeds another address, or other nodes can't reach it",
                "Specify an IPv4 address or a native IPv6 address of this machine with --node-ip."
            );
        }
        if (host.Addresses.Contains(address))
            return null;
        return CheckFinding.Error(
            $"no interface of this machine has the address {address}",
            $"Specify one of these with --node-ip: {string.Join(", ", host.Addresses.Where(own => !IPAddress.IsLoopback(own)))}"
        );
    }
}
