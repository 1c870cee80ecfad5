using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Fixes;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when br_netfilter is not loaded. Without it, packets between pods on one bridge bypass kube-proxy's rules, so a Service whose pod
/// is on the same node does not answer.
/// </summary>
internal static class KernelModulesCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "kernel-modules",
            Severity.Warning,
            "`br_netfilter` is loaded. Network plugins with a bridge, such as Flannel, need it for Services",
            Run
        )
        {
            Fix = "loads it, now and at every boot (`/etc/modules-load.d/cpctl.conf`)",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        KernelSettings.LacksBridgeFilter(subject.Paths)
            ?
            [
                Finding.Warning(
                    $"the kernel module {KernelSettings.BridgeFilter} is not loaded: "
                        + "with a plugin that uses a bridge, such as Flannel, some Services do not answer",
                    Remedy(new InstalledKernelModules(subject.Paths))
                ),
            ]
            : [];

    private static string Remedy(InstalledKernelModules modules) =>
        (modules.Missing(KernelSettings.BridgeFilter).Count == 0 ? "Run" : $"It is not installed. {modules.Remedy} Then run")
        + $": modprobe {KernelSettings.BridgeFilter}. For every boot, write its name into {KernelSettings.ModulesFile}.";
}
