using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Workstation.Hosts;

/// <summary>Decides whether the reachable hosts can form one cluster. Pure.</summary>
internal static class HostCompatibility
{
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Finds conflicts between hosts, or with the cluster file. They stop the command, as the cause may be a mistyped address.
    /// </summary>
    /// <param name="movesEndpoint">Whether the nodes are known to be this cluster, so that the file may change their endpoint.</param>
    /// <returns>Null if there is none.</returns>
    public static CpctlException? Objection(IReadOnlyList<RemoteHost> hosts, ControlPlaneSpec spec, bool movesEndpoint = false)
    {
        var known = hosts.Where(host => host.Facts is not null).ToList();
        string[] conflicts =
        [
            .. Shared(known, host => host.Name, "the name", "set `name` in the file, or change the host names"),
            .. Shared(known, host => host.Ip, "the address", "set `nodeIP` in the file"),
            .. Shared(known, host => host.Facts!["machine"], "the machine id", "on a clone, empty /etc/machine-id and reboot"),
            .. OtherClusters(known, movesEndpoint ? null : Endpoint(hosts, spec)),
            .. known.Select(Mismatch).OfType<string>(),
        ];
        return conflicts.Length == 0
            ? null
            : new CpctlException(
                ExitCode.Refused,
                "these hosts can't be one cluster",
                string.Join('\n', conflicts),
                "Correct the file or the hosts, and run the same command again. Nothing was changed."
            );
    }

    /// <summary>Why a host that is not a node yet can't become one; null if no problem is known.</summary>
    public static CpctlException? Unfit(RemoteHost host) =>
        host.Facts switch
        {
            null or { IsNode: true } => null,
            var facts when !facts.Has("systemd") => Refused(
                "the host does not run systemd",
                "cpctl starts the kubelet with it",
                "Use another system."
            ),
            { ClockOffset: var offset } when offset.Duration() > ClockTolerance => Refused(
                "the host's clock is wrong",
                $"it is {(long)offset.Duration().TotalSeconds} s {(offset > TimeSpan.Zero ? "ahead of" : "behind")} this machine's",
                "Set both clocks, preferably with NTP (timedatectl set-ntp true)."
            ),
            _ when !NodeName.IsValid(host.Name ?? "") => Refused(
                $"{host.Name} can't be the name of a node",
                "a node's name has at most 63 lower-case letters, digits, dashes and dots",
                "Set `name` for this host in the file."
            ),
            _ => null,
        };

    /// <summary>Warns of a node whose recorded address is not the host's or the file's, and says what to do; null if all agree.</summary>
    public static string? AddressWarning(RemoteHost host)
    {
        if (host.Facts is not { IsNode: true, Node: { } node } facts)
            return null;
        var recorded = node.Addresses.Split(',').Select(ip => IpAddressRules.Normal(ip) ?? ip).ToList();
        var move = host.IsControlPlane
            ? "give the host the new address in place of the old, and the node follows"
            : "run `cpctl reset` on the host, and apply again";
        if (facts.Has("addresses") && recorded.Find(ip => !facts.Owns(ip)) is { } lost)
            return $"the host no longer has the node's address {lost}: restore it. To move the node instead, {move}";
        return host.Entry.NodeIP?.Split(',').All(ip => recorded.Contains(IpAddressRules.Normal(ip) ?? ip)) == false
            ? $"the node keeps {node.Addresses}, although its nodeIP is {host.Entry.NodeIP}: correct the file. To move the node, {move}"
            : null;
    }

    private static CpctlException Refused(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);

    private static IEnumerable<string> Shared(List<RemoteHost> hosts, Func<RemoteHost, string?> valueOf, string what, string remedy) =>
        from same in hosts.GroupBy(valueOf, StringComparer.Ordinal)
        where same.Key is not null && same.Count() > 1

        // Don't report cloned machines as duplicates if they are already distinct nodes: that would block the cluster's repair.
        where !same.All(host => host.IsNode) || same.DistinctBy(host => host.Name, StringComparer.Ordinal).Count() < same.Count()
        select $"{Labels(same)} have {what} {same.Key}: {remedy}";

    /// <summary>The API endpoint that the cluster file implies; null if it depends on an unreachable host.</summary>
    public static string? Endpoint(IReadOnlyList<RemoteHost> hosts, ControlPlaneSpec spec) =>
        spec.ControlPlaneEndpoint
        ?? (
            (spec.VirtualAddresses is [var shared, ..] ? shared : hosts.First(host => host.Entry.Role == NodeRole.ControlPlane).Ip)
                is { } ip
                ? new NodeNaming("", ip).Endpoint(ComponentPorts.ApiServer)
                : null
        );

    private static IEnumerable<string> OtherClusters(List<RemoteHost> hosts, string? endpoint)
    {
        var clusters = hosts.Where(host => host.Facts!.Node is not null).GroupBy(host => host.Facts!.Node!.ClusterId).ToList();
        return from cluster in clusters
            let node = cluster.First().Facts!.Node!
            where clusters.Count > 1 || (endpoint is not null && cluster.All(host => host.Facts!.Node!.Endpoint != endpoint))
            select $"{Labels(cluster)}: in cluster {node.ClusterId} at {node.Endpoint}"
                + (
                    clusters.Count > 1
                        ? ", which is one of several: run `cpctl reset` on the hosts of the others"
                        : $", but the file's is at {endpoint}: {EndpointRemedy(node.Endpoint, cluster.Any(host => host.IsControlPlane))}"
                );
    }

    /// <summary>
    /// The advice if the nodes' API endpoint differs from the file's. With no control-plane node left, only a restore is possible, and a
    /// restore replaces an endpoint that was an old node's address, whatever the cluster file says.
    /// </summary>
    private static string EndpointRemedy(string? endpoint, bool hasControlPlane) =>
        !hasControlPlane
        && Uri.TryCreate($"https://{endpoint}", UriKind.Absolute, out var url)
        && url.HostNameType is UriHostNameType.IPv4 or UriHostNameType.IPv6
            ? $"if {url.Host} was a control-plane node, give the file's first control-plane host that address, or run `cpctl reset` on "
                + "these hosts; if it is the cluster's load balancer or virtual address, write the endpoint into spec.controlPlaneEndpoint"
            : "if it is the same cluster, write its endpoint into spec.controlPlaneEndpoint";

    private static string? Mismatch(RemoteHost host) =>
        host.Facts switch
        {
            { IsBare: true } facts when facts.Has("kubelet-configured") =>
                $"{host.Label} is in a cluster that cpctl does not manage: see `cpctl adopt`, or reset it with the tool that installed it",
            { Node.Name: var name } when host.Entry.Name is { } wanted && wanted != name =>
                $"{host.Label} is node {name}, not {wanted}: to rename it, run `cpctl reset` on it",
            _ => null,
        };

    private static string Labels(IEnumerable<RemoteHost> hosts) => string.Join(", ", hosts.Select(host => host.Label));
}
