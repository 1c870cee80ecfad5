using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when all DNS servers are on loopback: pods can't reach them, and the cluster's DNS would forward to itself. systemd-resolved
/// passes, because cpctl gives the kubelet its upstream servers.
/// </summary>
internal static class DnsResolverCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "resolver",
            Severity.Warning,
            "pods can use the DNS servers of `/etc/resolv.conf`. For those of systemd-resolved, cpctl configures the kubelet",
            Run
        );

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        // Skip the DNS server check for a joining node, which does not know yet whether the cluster sets resolvConf.
        var unusable =
            subject.Spec is { } spec && spec.Kubelet?.Configuration?["resolvConf"] is null ? HostResolvConf.Unusable(subject.Paths) : [];
        return unusable.Count == 0
            ? []
            :
            [
                Finding.Warning(
                    $"/etc/resolv.conf names only {string.Join(", ", unusable)}, which pods cannot reach: "
                        + "the cluster's DNS would not resolve names outside the cluster",
                    "Write a file that names the DNS servers behind it, on every node, and set spec.kubelet.resolvConf to its path."
                ),
            ];
    }
}
