using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Dns;

/// <summary>The configuration of CoreDNS. It uses only what every release since 1.7.0 understands.</summary>
internal static class Corefile
{
    /// <param name="dns">A validated DNS spec.</param>
    /// <param name="clusterDomain">The domain of Services and pods.</param>
    public static string Render(DnsSpec dns, string clusterDomain)
    {
        string[] zones = [clusterDomain, "in-addr.arpa", "ip6.arpa"];
        string[] cluster =
        [
            "ready :8181",
            $"kubernetes {string.Join(' ', zones)} {{",
            "    pods insecure",
            "    fallthrough in-addr.arpa ip6.arpa",
            "    ttl 30",
            "}",
        ];

        // A terminating pod keeps answering until kube-proxy has removed it from the Service.
        string[] health = ["health :8080 {", "    lameduck 5s", "}"];

        // CoreDNS routes a query to the most specific block, so an overlapping stub domain's block must also serve the cluster's zones.
        bool Overlaps(string domain) =>
            HostNames.IsWithin(clusterDomain, domain)
            || zones[1..].Any(zone => HostNames.IsWithin(domain, zone) || HostNames.IsWithin(zone, domain));

        return Block(".", [.. health, .. cluster], dns.Upstreams)
            + string.Concat(dns.StubDomains.Select(stub => Block(stub.Domain, Overlaps(stub.Domain) ? cluster : [], stub.Servers)));
    }

    /// <summary>
    /// Renders one server block. It refuses queries from loopback, which occur when the node's resolver is on loopback and CoreDNS forwards
    /// to itself. That fails only the looping query, whereas the <c>loop</c> plugin would exit and break Service names too.
    /// </summary>
    private static string Block(string zone, string[] plugins, IReadOnlyList<string> servers)
    {
        string[] lines =
        [
            "errors",
            "acl {",
            "    block net 127.0.0.0/8 ::1/128",
            "}",
            .. plugins,
            "prometheus :9153",
            $"forward . {(servers.Count == 0 ? "/etc/resolv.conf" : string.Join(' ', servers.Select(DnsAddresses.ParseServer)))} {{",
            "    max_concurrent 1000",
            "}",
            "cache 30",
            "loadbalance",
        ];
        return $"{zone}:{DnsAddresses.Port} {{\n{string.Concat(lines.Select(line => $"    {line}\n"))}}}\n";
    }
}
