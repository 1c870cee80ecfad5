using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when SELinux is enforced and containerd confines containers, which then may not read the control plane's files in /var/lib.
/// </summary>
internal static class SELinuxCheck
{
    public static PreflightCheck Definition { get; } =
        new("selinux", Severity.Warning, "SELinux does not keep the control plane's containers from their files on the node", RunAsync)
        {
            AppliesTo = subject => !subject.IsWorker,
        };

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        if (HostFileReader.TryRead(subject.Paths.At("sys/fs/selinux/enforce")) != "1")
            return [];
        return (await machine.Cri.SettingsAsync(token)).UsesSELinux
            ?
            [
                Finding.Warning(
                    "SELinux is enforced and containerd confines containers: "
                        + "the control plane may not read its files in /var/lib/cpctl",
                    "In /etc/containerd/config.toml, set enable_selinux = false, which is the default. "
                        + "Then run: systemctl restart containerd."
                ),
            ]
            : [];
    }
}
