using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Fixes;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks the sysctls that pod networking needs, and those without which a kubelet with protectKernelDefaults exits.</summary>
internal static class SysctlsCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "sysctls",
            Severity.Error,
            "the kernel forwards packets; "
                + "with `spec.kubelet.protectKernelDefaults`, the kernel has the settings that the kubelet then requires",
            Run
        )
        {
            Fix = "sets them, now and at every boot (`/etc/sysctl.d/cpctl.conf`)",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var wrong = KernelSettings.Wrong(subject);
        var (required, advised) = (
            wrong.Where(setting => setting.IsRequired).ToList(),
            wrong.Where(setting => !setting.IsRequired).ToList()
        );
        if (required.Count > 0)
        {
            yield return Finding.Error(
                $"spec.kubelet.protectKernelDefaults is true, and the kubelet does not start with {Now(required)}",
                Remedy(required)
            );
        }
        if (advised.Count > 0)
            yield return Finding.Warning($"the network of pods needs other kernel settings: {Now(advised)}", Remedy(advised));
    }

    private static string Now(IEnumerable<SysctlSetting> settings) =>
        string.Join(", ", settings.Select(setting => $"{setting.Name} = {setting.Now}"));

    private static string Remedy(IEnumerable<SysctlSetting> settings) =>
        $"Write these lines into {KernelSettings.SysctlFile}, and run `sysctl --system`: "
        + $"{string.Join(", ", settings.Select(setting => setting.Line))}.";
}
