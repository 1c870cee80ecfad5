using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Registries;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that containerd's config_path names the folder with registry mirrors and certificates. containerd 2.2's default does not work: it
/// lists two folders, and since 2.1 containerd reads the whole list as a single folder name.
/// </summary>
internal static class RegistryConfigPathCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "registries",
            Severity.Error,
            "with `spec.registries`, containerd is configured to read [these settings](install.md#private-registries-and-mirrors)",
            RunAsync
        )
        {
            AppliesTo = subject => subject.Spec is { Registries.Count: > 0 },
        };

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        var isRead = (await machine.Cri.SettingsAsync(token)).ReadsRegistryHosts ?? await IsConfiguredAsync(subject, machine.Host, token);
        return isRead ? [] : [Finding.Error(ContainerdRegistryConfig.NotRead, ContainerdRegistryConfig.HowToRead)];
    }

    /// <summary>
    /// Whether containerd's config_path names the folder with cpctl's registry settings; also true if it can't be read. The value comes
    /// from the config dump, because containerd 2 omits it from its CRI status.
    /// </summary>
    private static async Task<bool> IsConfiguredAsync(PreflightInput subject, IHost host, CancellationToken cancellationToken) =>
        await ContainerdConfigDump.ReadAsync(host, subject.Paths, cancellationToken)
            is null
                or { RegistryFolders: NodePaths.RegistryHostsFolder };
}
