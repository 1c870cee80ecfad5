using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates the pod and service subnets: format, overlap, and the size limits of the Kubernetes components.</summary>
internal static class NetworkRules
{
    private const string PodField = "spec.networking.podSubnet";
    private const string ServiceField = "spec.networking.serviceSubnet";

    private static readonly IpRange[] Reserved =
    [
        .. new[] { "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3", "::1/128", "fe80::/10", "ff00::/8" }.Select(Parse),
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var problems = new List<ConfigProblem>();
        var pods = Read(PodField, spec.Networking.PodSubnet, problems);
        var services = Read(ServiceField, spec.Networking.ServiceSubnet, problems);
        problems.AddRange(pods.SelectMany(CheckPodSize));
        problems.AddRange(services.SelectMany(CheckServiceSize));
        problems.AddRange(
            from pod in pods
            from service in services
            where pod.Overlaps(service)
            select new ConfigProblem(
                ServiceField,
                $"{service.Normalised()} overlaps {PodField} {pod.Normalised()}",
                "an address can't belong to both a pod and a service",
                "Choose two ranges that share no address."
            )
        );

        if (spec.Networking.DnsDomain.Split('.').Any(label => label.Length > 63))
        {
            problems.Add(
                new ConfigProblem(
                    "spec.networking.dnsDomain",
                    "has a part that is too long",
                    "parts of a DNS name have at most 63 characters",
                    "Shorten it."
                )
            );
        }

        return problems;
    }

    public static IEnumerable<ConfigProblem> CheckNodeAddress(ControlPlaneSpec spec, IPAddress address)
    {
        foreach (var (field, subnet) in new[] { (PodField, spec.Networking.PodSubnet), (ServiceField, spec.Networking.ServiceSubnet) })
        {
            if (Subnets.Containing(subnet, address) is { } range)
            {
                yield return new ConfigProblem(
                    field,
                    $"{range} contains this node's address {address}",
                    "traffic to the node would be treated as traffic inside the cluster",
                    "Give the node an address outside the range (--node-ip). "
                        + "For a new cluster, you can choose a range that is not used elsewhere in your network instead."
                );
            }
        }
    }

    /// <summary>Whether an address is loopback, link-local, multicast or otherwise reserved.</summary>
    public static bool IsReserved(IPAddress address) => Reserved.Any(range => range.Contains(address));

    /// <returns>The ranges that can be parsed. Format errors are added to <paramref name="problems"/>.</returns>
    private static List<IpRange> Read(string field, string subnet, List<ConfigProblem> problems)
    {
        var ranges = new List<IpRange>();
        foreach (var text in Subnets.Of(subnet))
        {
            if (IpRange.TryParse(text, out var range))
                ranges.Add(range);
            problems.AddRange(CheckForm(field, text, range));
        }

        return ranges;
    }

    private static IEnumerable<ConfigProblem> CheckForm(string field, string text, IpRange? range)
    {
        if (range is null)
        {
            if (text.Length > 0)
            {
                yield return new ConfigProblem(
                    field,
                    $"\"{text}\" is not an address range",
                    "it must be in CIDR notation: an address, a slash and a prefix length",
                    "Use a range such as 10.244.0.0/16."
                );
            }

            yield break;
        }

        if (range.HasHostBits)
        {
            yield return new ConfigProblem(
                field,
                $"{text} is not the start of a range",
                $"bits after the prefix length {range.Prefix} are set",
                $"Did you mean {range.Normalised()}?"
            );
        }

        if (Reserved.Any(range.Overlaps))
        {
            yield return new ConfigProblem(
                field,
                $"{text} can't be used",
                "it overlaps loopback, link-local or multicast addresses",
                "Choose a private range such as one in 10.0.0.0/8."
            );
        }
    }

    // Checks the pod subnet's size: kube-controller-manager gives each node a /24 (IPv6: /64), and allows at most 2^16 of them.
    private static IEnumerable<ConfigProblem> CheckPodSize(IpRange pods)
    {
        var perNode = pods.IsIPv4 ? 24 : 64;
        if (pods.Prefix > perNode - 2)
        {
            yield return new ConfigProblem(
                PodField,
                $"/{pods.Prefix} is too small",
                $"every node needs a /{perNode} of it, "
                    + $"so it would suffice for {(pods.Prefix > perNode ? "no node" : $"{1 << (perNode - pods.Prefix)} nodes")}",
                $"Choose a prefix length of at most {perNode - 2}."
            );
        }

        if (pods.Prefix < perNode - 16)
        {
            yield return new ConfigProblem(
                PodField,
                $"/{pods.Prefix} is too large",
                $"the controller manager splits at most 16 bits into /{perNode} parts",
                $"Choose a prefix length of at least {perNode - 16}."
            );
        }
    }

    // Checks the service subnet's size: the API server's bitmap of service addresses allows at most 20 host bits.
    private static IEnumerable<ConfigProblem> CheckServiceSize(IpRange services)
    {
        if (services.Bits - services.Prefix < 4)
        {
            yield return new ConfigProblem(
                ServiceField,
                $"/{services.Prefix} is too small",
                "a cluster needs at least 16 service addresses",
                $"Choose a prefix length of at most {services.Bits - 4}."
            );
        }

        if (services.Bits - services.Prefix > 20)
        {
            yield return new ConfigProblem(
                ServiceField,
                $"/{services.Prefix} is too large",
                "the API server handles at most 20 bits of service addresses",
                $"Choose a prefix length of at least {services.Bits - 20}."
            );
        }
    }

    private static IpRange Parse(string text) => IpRange.TryParse(text, out var range) ? range : throw new FormatException(text);
}
