using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Checks that pods, services and nodes have the same IP families: one, or both in the same order.</summary>
internal static class AddressFamilyRules
{
    /// <summary>The first Kubernetes minor version that has dual stack without a feature gate.</summary>
    private const int DualStackSince = 21;

    /// <summary>
    /// The first Kubernetes minor version whose kubelet accepts dual-stack node addresses together with a cloud provider (feature gate
    /// CloudDualStackNodeIPs).
    /// </summary>
    private const int CloudProviderSince = 29;

    private const string PodField = "spec.networking.podSubnet";
    private const string ServiceField = "spec.networking.serviceSubnet";

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (Families(spec.Networking.PodSubnet) is not { } pods || Families(spec.Networking.ServiceSubnet) is not { } services)
            yield break;
        foreach (var (field, families) in new[] { (PodField, pods), (ServiceField, services) })
        {
            if (families.Distinct().Count() < families.Count)
            {
                yield return new ConfigProblem(
                    field,
                    "has two ranges of one address family",
                    "dual stack is one IPv4 and one IPv6 range",
                    "Remove one, or replace it with one of the other family."
                );
            }
        }

        if (!pods.SequenceEqual(services))
        {
            yield return new ConfigProblem(
                ServiceField,
                "has other address families than the pod subnet, or another order",
                "pods could not reach services",
                "Use the same families in both, in the same order."
            );
        }

        if (Math.Max(pods.Count, services.Count) < 2 || ReleaseVersion.TryParse(spec.Version) is not { Major: 1 } version)
            yield break;
        if (version.Minor < DualStackSince)
        {
            yield return new ConfigProblem(
                PodField,
                $"can't have two address families with v{version}",
                $"before v1.{DualStackSince}, dual stack was an alpha feature",
                $"Use v1.{DualStackSince} or later, or one range."
            );
        }

        foreach (var problem in CheckFlags(spec, version))
            yield return problem;
    }

    /// <summary>Rejects flags that stop a component from starting in a dual-stack cluster.</summary>
    private static IEnumerable<ConfigProblem> CheckFlags(ControlPlaneSpec spec, ReleaseVersion version)
    {
        if (FlagName.TryGet(spec.ControllerManager.ExtraArgs, "node-cidr-mask-size", out _))
        {
            yield return new ConfigProblem(
                "spec.controllerManager.extraArgs.node-cidr-mask-size",
                "can't be used with two address families",
                "the controller manager does not start with it",
                "Use node-cidr-mask-size-ipv4 and node-cidr-mask-size-ipv6."
            );
        }

        if (version.Minor < CloudProviderSince && spec.Kubelet?.ExtraArgs is { } flags && FlagName.TryGet(flags, "cloud-provider", out _))
        {
            yield return new ConfigProblem(
                "spec.kubelet.extraArgs.cloud-provider",
                $"can't be used with two address families and v{version}",
                $"before v1.{CloudProviderSince}, the kubelet does not start with it",
                $"Remove it, or use v1.{CloudProviderSince} or later."
            );
        }
    }

    /// <summary>
    /// Checks that a node's first address is of the primary family. Other nodes, certificates and etcd's URLs use that address.
    /// </summary>
    public static IEnumerable<ConfigProblem> CheckNodeAddress(ControlPlaneSpec spec, IPAddress address)
    {
        if (Families(spec.Networking.PodSubnet) is not [var first, ..] || first == address.AddressFamily)
            yield break;

        var (name, other) = first == AddressFamily.InterNetwork ? ("IPv4", "IPv6") : ("IPv6", "IPv4");
        yield return Subnets.IsDualStack(spec.Networking)
            ? new ConfigProblem(
                PodField,
                $"begins with an {name} range, and the first address of this node is {address}",
                "nodes reach each other in the first family",
                $"Specify the {name} address first: --node-ip A,B."
            )
            : new ConfigProblem(
                PodField,
                $"is an {name} range, and the address of this node is {address}",
                "pods could not reach the node or its API server",
                $"Specify an {name} address with --node-ip. "
                    + $"For a new cluster, you can give podSubnet and serviceSubnet {other} ranges instead."
            );
    }

    /// <summary>Returns the address family of each range; null if a range can't be parsed, which another rule reports.</summary>
    private static List<AddressFamily>? Families(string subnet)
    {
        var families = new List<AddressFamily>();
        foreach (var text in Subnets.Of(subnet))
        {
            if (!IpRange.TryParse(text, out var range))
                return null;
            families.Add(range.Written.AddressFamily);
        }

        return families;
    }
}
