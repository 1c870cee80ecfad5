using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that the kernel modules for kube-proxy's mode are installed. Without them no Service answers on this node.</summary>
internal static class KubeProxyCheck
{
    private static readonly string[] OfIptables = ["nf_conntrack", "xt_conntrack", "xt_comment"];

    public static PreflightCheck Definition { get; } =
        new(
            "kube-proxy",
            Severity.Error,
            "the kernel modules for `spec.kubeProxy.mode` are installed. Cloud images of RHEL 10 need the package `kernel-modules-extra`",
            Run
        );

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var proxy = subject.Spec?.KubeProxy ?? new KubeProxySpec();
        string[] needed = proxy switch
        {
            { Enabled: false } => [],
            { Mode: KubeProxyMode.Nftables } => ["nf_tables", "nft_ct", "nft_nat", "nft_masq", "nft_numgen"],
            { Mode: KubeProxyMode.Ipvs } => [.. OfIptables, "ip_vs", "ip_set"],
            _ => [.. OfIptables, "xt_statistic"],
        };
        var modules = new InstalledKernelModules(subject.Paths);
        var missing = modules.Missing(needed);
        if (missing.Count == 0)
            return [];

        // Only warn unless kube-proxy is known to be enabled: a joining machine does not know yet whether it is, or in which mode.
        var finding = new Finding(
            proxy.Enabled == true ? Severity.Error : Severity.Warning,
            null,
            $"kube-proxy in mode {proxy.Mode.ToString().ToLowerInvariant()} needs kernel modules that are not installed: "
                + string.Join(", ", missing),
            modules.Remedy
        );
        return [finding];
    }
}
