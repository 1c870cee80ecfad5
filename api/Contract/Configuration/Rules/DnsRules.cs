using System.Net;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates spec.dns, so that only valid names and addresses reach the Corefile and CoreDNS never forwards to itself.</summary>
internal static class DnsRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        spec.Dns is { } dns
            ?
            [
                .. CheckServers("spec.dns.upstreams", dns.Upstreams, spec),
                .. dns.StubDomains.SelectMany(
                    (stub, index) => CheckStub($"spec.dns.stubDomains[{index}]", stub, dns.StubDomains.Take(index), spec)
                ),
                .. CheckKubeletDomain(spec),
            ]
            : [];

    private static IEnumerable<ConfigProblem> CheckStub(
        string path,
        StubDomain stub,
        IEnumerable<StubDomain> earlier,
        ControlPlaneSpec spec
    )
    {
        var (field, domain, own) = ($"{path}.domain", stub.Domain, spec.Networking.DnsDomain);
        if ((IpRange.TryParseAddress(domain, out _) ? "it is an address" : HostNames.Problem(domain)) is { } complaint)
        {
            yield return new(field, $"\"{domain}\" is not a domain", complaint, "Use a name such as corp.example.org or 10.in-addr.arpa.");
        }
        else if (domain == own || HostNames.IsWithin(domain, $"svc.{own}") || HostNames.IsWithin(domain, $"pod.{own}"))
        {
            yield return new(
                field,
                $"{domain} belongs to the cluster",
                "names of Services and pods would not resolve",
                "Remove the entry."
            );
        }
        else if (earlier.Any(other => other.Domain == domain))
        {
            yield return new(field, $"{domain} is given twice", "a domain has one list of servers", "Merge the two entries.");
        }

        if (stub.Servers.Count == 0)
            yield return new($"{path}.servers", "it is empty", "nothing would answer for the domain", "Add the address of a DNS server.");
        foreach (var problem in CheckServers($"{path}.servers", stub.Servers, spec))
            yield return problem;
    }

    private static IEnumerable<ConfigProblem> CheckServers(string path, IReadOnlyList<string> servers, ControlPlaneSpec spec)
    {
        foreach (var (index, text) in servers.Index())
        {
            if (DnsAddresses.ParseServer(text) is not { } server)
            {
                yield return new(
                    $"{path}[{index}]",
                    $"\"{text}\" is not the address of a DNS server",
                    "it must be an IP address with an optional port from 1 to 65535",
                    "Write it as 192.0.2.1, 192.0.2.1:5353, 2001:db8::1 or \"[2001:db8::1]:5353\"."
                );
            }
            else if (IsCoreDnsItself(server.Address, spec))
            {
                yield return new(
                    $"{path}[{index}]",
                    $"{text} can't be used",
                    "in a pod of CoreDNS, this address leads to CoreDNS itself",
                    "Use an address at which pods reach the DNS server."
                );
            }
        }
    }

    private static bool IsCoreDnsItself(IPAddress address, ControlPlaneSpec spec) =>
        IPAddress.IsLoopback(address) || DnsAddresses.OfService(spec).Append(IPAddress.Any).Append(IPAddress.IPv6Any).Contains(address);

    private static IEnumerable<ConfigProblem> CheckKubeletDomain(ControlPlaneSpec spec)
    {
        if (spec.Kubelet?.Configuration?["clusterDomain"]?.ToString() is { } domain && domain.TrimEnd('.') != spec.Networking.DnsDomain)
        {
            yield return new(
                "spec.kubelet.clusterDomain",
                $"differs from spec.networking.dnsDomain, {spec.Networking.DnsDomain}",
                "pods would search a domain that the CoreDNS of spec.dns does not serve",
                "Remove it, or remove spec.dns and run a DNS of your own."
            );
        }
    }
}
