using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when containerd does not search /opt/cni/bin, where network plugins install their programs. Debian's containerd is configured for
/// /usr/lib/cni, so no pod with a network of its own would start.
/// </summary>
internal static class CniBinDirectoryCheck
{
    private const string Usual = "/opt/cni/bin";

    public static PreflightCheck Definition { get; } =
        new(
            "network-plugins",
            Severity.Warning,
            "containerd looks for network plugins in `/opt/cni/bin`, where they install themselves, or one is configured already",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        // Don't warn if a CNI configuration exists: the user has then presumably installed the plugin binaries too.
        if (subject.Spec?.PodNetwork is not null || CniConfiguration.Files(subject.Paths).Any())
            return [];
        var folders = (await machine.Cri.SettingsAsync(token)).NetworkPluginDirectories;
        var linked = new DirectoryInfo(subject.Paths.At(Usual)).LinkTarget;
        return folders.Count == 0 || folders.Any(folder => folder == Usual || folder == linked)
            ? []
            :
            [
                Finding.Warning(
                    $"containerd looks for network plugins in {string.Join(", ", folders)}, "
                        + $"and Flannel, Calico and Cilium install themselves in {Usual}",
                    $"In /etc/containerd/config.toml, set bin_dir = \"{Usual}\". Then run: systemctl restart containerd."
                ),
            ];
    }
}
