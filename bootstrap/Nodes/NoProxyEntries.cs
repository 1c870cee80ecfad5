using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Proxies;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>Computes the NO_PROXY entries that keep a cluster's internal traffic away from a proxy.</summary>
public static class NoProxyEntries
{
    public static IReadOnlyList<string> Proxies { get; } = ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"];

    /// <summary>The private address ranges (RFC 1918, RFC 4193).</summary>
    private static readonly string[] Private = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"];

    /// <returns>The name of the first proxy variable that is set; null when none is.</returns>
    public static string? FindProxy(Func<string, string?> variable) => Proxies.FirstOrDefault(name => variable(name) is { Length: > 0 });

    /// <summary>The current entries of NO_PROXY.</summary>
    public static IReadOnlyList<string> Present(Func<string, string?> variable) => NoProxyList.FromEnvironment(variable).Entries;

    /// <summary>
    /// The NO_PROXY entries that the cluster needs and <paramref name="present"/> lacks. Entries are matched as in Go: as addresses, CIDR
    /// ranges, and domains with their subdomains.
    /// </summary>
    /// <param name="present">The result of <see cref="Present"/>.</param>
    /// <param name="nodeIp">If private, its whole private range is added, because API servers connect to every node's kubelet.</param>
    public static IReadOnlyList<string> Missing(IReadOnlyList<string> present, ControlPlaneSpec spec, string nodeIp)
    {
        var missing = new List<string>();
        foreach (var (target, port) in Cluster(spec, nodeIp))
        {
            if (!Excepts([.. present, .. missing], target, port))
                missing.Add(target == nodeIp ? Private.FirstOrDefault(range => Excepts([range], target, port)) ?? target : target);
        }

        return missing;
    }

    /// <returns>The cluster's addresses that must bypass the proxy. A null port means all ports.</returns>
    private static IEnumerable<(string Target, int? Port)> Cluster(ControlPlaneSpec spec, string nodeIp)
    {
        yield return (nodeIp, null);
        if (EndpointParser.TryParse(spec.ControlPlaneEndpoint ?? "", out var host, out var port))
            yield return (host, port);
        foreach (var range in $"{spec.Networking.PodSubnet},{spec.Networking.ServiceSubnet}".Split(',').Where(range => range.Length > 0))
            yield return (range, null);
        yield return (".svc", null);
        yield return ($".{spec.Networking.DnsDomain}", null);
    }

    private static bool Excepts(string[] entries, string target, int? port) =>
        IpRange.TryParse(target, out var range)
            ? new NoProxyList(entries).Excludes(range)
            : new NoProxyList(entries).Excludes(target, port);
}
