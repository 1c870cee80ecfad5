using System.Net;

namespace Cpctl.NodeLocal.Host;

/// <summary>
/// Checks whether pods can use the DNS servers in the machine's /etc/resolv.conf, which the kubelet passes to them by default. Inside a
/// pod, a loopback address is the pod itself, so the cluster's DNS would forward queries for external names to itself.
/// </summary>
public static class HostResolvConf
{
    /// <summary>The file in which systemd-resolved lists its upstream servers. kubeadm also gives this file to the kubelet.</summary>
    private const string ResolvedFile = "/run/systemd/resolve/resolv.conf";

    private static readonly IPAddress[] ResolvedStubs = [IPAddress.Parse("127.0.0.53"), IPAddress.Parse("127.0.0.54")];

    /// <returns>The resolv.conf for the kubelet when /etc/resolv.conf points to systemd-resolved; null when the default is fine.</returns>
    public static string? KubeletFile(NodePaths paths) =>
        Servers(paths).Any(server => ResolvedStubs.Contains(server)) && File.Exists(paths.At(ResolvedFile)) ? ResolvedFile : null;

    /// <returns>The DNS servers that pods would get, if all are loopback addresses and thus useless; otherwise empty.</returns>
    public static IReadOnlyList<IPAddress> Unusable(NodePaths paths) =>
        KubeletFile(paths) is null && Servers(paths) is { Count: > 0 } servers && servers.All(IPAddress.IsLoopback) ? servers : [];

    private static List<IPAddress> Servers(NodePaths paths) =>
        [
            .. HostFileReader
                .Fields(paths.At("etc/resolv.conf"))
                .Where(words => words is ["nameserver", _, ..])
                .Select(words => IPAddress.TryParse(words[1], out var address) ? address : null)
                .OfType<IPAddress>(),
        ];
}
