using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Starter;

/// <summary>Chooses the roles and the settings of a new cluster from the facts of its hosts. Pure.</summary>
internal static class InitialConfigPlanner
{
    /// <summary>The fewest control-plane nodes that survive the loss of one.</summary>
    private const int HighlyAvailable = 3;

    /// <summary>How many addresses at the end of a subnet are candidates for the virtual address.</summary>
    private const int Candidates = 256;

    /// <returns>The completed settings, and what the user must know about them.</returns>
    public static (StarterConfigGenerator Settings, string Note) For(StarterConfigGenerator given, IReadOnlyList<RemoteHost> hosts)
    {
        var cloud = hosts.Select(host => host.Facts!["cloud"]).FirstOrDefault(name => name is not null);
        var (controlPlane, address, note) = ControlPlaneOf(given, hosts, cloud);
        var proposed = new JsonObject { ["networking"] = Networking(hosts) };
        if (cloud is not null)
            proposed["podNetwork"] = new JsonObject { ["vxlan"] = nameof(VxlanMode.Always) };
        if (controlPlane == hosts.Count)
            proposed["kubelet"] = new JsonObject { ["registerWithTaints"] = new JsonArray() };

        // A kubelet must not be newer than its API server.
        var kubelet = hosts.Max(host => ReleaseVersion.TryParse(ReleaseVersion.InKubeletOutput(host.Facts!["kubelet"])));
        var settings = given with
        {
            Version = given.Version ?? (kubelet is null ? SupportedReleases.TestedKubernetes : $"v{kubelet}"),
            VirtualAddress = given.VirtualAddress ?? address,
            Proposed = proposed,
            Hosts = HostsOf(hosts, controlPlane),
        };
        return (settings, string.Join(' ', Remarks(proposed["networking"]!, hosts).Prepend(note)));
    }

    private static IEnumerable<string> Remarks(JsonNode networking, IReadOnlyList<RemoteHost> hosts)
    {
        var (pods, services, standard) = ($"{networking["podSubnet"]}", $"{networking["serviceSubnet"]}", new NetworkingSpec());
        if (pods != standard.PodSubnet || services != standard.ServiceSubnet)
            yield return $"The hosts' networks suggest {pods} for pods and {services} for Services; check both before you install.";
        if (hosts.FirstOrDefault(host => host.IsNode) is { } node)
            yield return $"{node.Label} is a node already, and this file does not have its cluster's settings.";
    }

    /// <returns>How many hosts, from the start of the list, become control-plane nodes, and the virtual IP that they need.</returns>
    private static (int Count, string? Address, string Note) ControlPlaneOf(
        StarterConfigGenerator given,
        IReadOnlyList<RemoteHost> hosts,
        string? cloud
    )
    {
        var alone = $"Only {hosts[0].Label} runs the control plane";
        if (hosts.Count < HighlyAvailable)
            return (1, null, $"{alone}: surviving the loss of a machine takes three hosts.");
        var first = hosts.Take(HighlyAvailable).ToList();
        var all = $"{string.Join(", ", first.Select(host => host.Label))} run the control plane";
        if (given.HasEndpoint)
            return (HighlyAvailable, null, $"{all}.");

        var subnet = SharedSubnet(first);
        if (cloud is null && subnet is not null && UnseenAddress(subnet, hosts) is { } address)
        {
            var check = "No host knows a machine with that address: make sure that it is free, and outside your DHCP range.";
            return (HighlyAvailable, address, $"{all}, and share {address}. {check}");
        }

        var why =
            cloud is not null ? $"the network of a cloud ({cloud}) does not let machines take an address"
            : subnet is null ? "the first three hosts share no subnet"
            : $"{subnet.Normalised()} has no free address";
        return (1, null, $"{alone}: {why}, so a virtual address can't work. For three, name a load balancer with --endpoint.");
    }

    /// <summary>Returns the subnet of the hosts' node addresses; null if they are in several, or one is on a tunnel.</summary>
    private static IpRange? SharedSubnet(List<RemoteHost> hosts)
    {
        var subnets = hosts.ConvertAll(host => Ranges(Words(host, "links")).FirstOrDefault(link => link.Written.ToString() == host.Ip));
        return subnets.TrueForAll(subnet => subnet?.Normalised() == subnets[0]?.Normalised()) ? subnets[0] : null;
    }

    /// <summary>Returns the last address of a subnet that is no host's own address, router or neighbour; null if there is none.</summary>
    private static string? UnseenAddress(IpRange subnet, IReadOnlyList<RemoteHost> hosts)
    {
        var seen = hosts.SelectMany(host => Words(host, "links", "routes", "neighbours")).Select(word => word.Split('/')[0]);

        // Use only the beginning of a larger subnet, such as one of IPv6, so that offsets fit an int.
        var size = 1 << Math.Min(subnet.Bits - subnet.Prefix, 24);
        return Enumerable
            .Range(2, Math.Clamp(size - 2, 0, Candidates))
            .Select(fromEnd => subnet.AddressAt(size - fromEnd).ToString())
            .Except(seen, StringComparer.Ordinal)
            .FirstOrDefault();
    }

    /// <summary>Chooses pod and Service subnets in the nodes' IP family that overlap no network to which a host has a route.</summary>
    private static JsonObject Networking(IReadOnlyList<RemoteHost> hosts)
    {
        var used = Ranges(hosts.SelectMany(host => Words(host, "links", "routes"))).ToList();
        var (standard, isIPv6) = (new NetworkingSpec(), hosts[0].Ip?.Contains(':', StringComparison.Ordinal) == true);
        return new JsonObject
        {
            ["podSubnet"] = isIPv6 ? "fd00:10:244::/56" : FirstUnused(standard.PodSubnet, "172.20.0.0/16", "100.64.0.0/16"),
            ["serviceSubnet"] = isIPv6 ? "fd00:10:96::/108" : FirstUnused(standard.ServiceSubnet, "172.21.0.0/16", "100.65.0.0/16"),
        };

        string FirstUnused(params string[] ranges) =>
            Ranges(ranges).FirstOrDefault(range => !used.Exists(range.Overlaps))?.Normalised() ?? ranges[0];
    }

    private static JsonObject HostsOf(IReadOnlyList<RemoteHost> hosts, int controlPlane)
    {
        var user = hosts.All(host => host.Entry.User == hosts[0].Entry.User) ? hosts[0].Entry.User : null;
        var entries = hosts.Select(
            (host, index) =>
                WithoutNulls(
                    new JsonObject
                    {
                        ["address"] = host.Entry.Address,
                        ["role"] = index < controlPlane ? NodeRoles.ControlPlane : NodeRoles.Worker,
                        ["user"] = user is null ? host.Entry.User : null,
                    }
                )
        );
        return WithoutNulls(new JsonObject { ["user"] = user, ["hosts"] = new JsonArray([.. entries]) });
    }

    private static JsonObject WithoutNulls(JsonObject fields) => SpecPatch.Merge(target: null, fields);

    private static IEnumerable<string> Words(RemoteHost host, params string[] facts) =>
        facts.SelectMany(fact => (host.Facts![fact] ?? "").Split(' '));

    private static IEnumerable<IpRange> Ranges(IEnumerable<string> words) =>
        words.Select(word => IpRange.TryParse(word, out var range) ? range : null).OfType<IpRange>();
}
