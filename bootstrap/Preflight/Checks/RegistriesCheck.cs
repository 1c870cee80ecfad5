using Cpctl.Api.Node.Cri;
using Cpctl.Api.Node.Registries;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// containerd reads mirrors and certificates of registries only where its configuration says so. Since 2.2 the default names two folders,
/// but since 2.1 it takes them for the name of one.
/// </summary>
internal sealed class RegistriesCheck(ICri cri, IHost host) : IPreflightCheck
{
    public async Task<IReadOnlyList<Finding>> CheckAsync(PreflightSubject subject, CancellationToken cancellationToken)
    {
        if (subject.Spec is not { Registries.Count: > 0 })
            return [];
        try
        {
            return (await cri.SettingsAsync(cancellationToken)).ReadsRegistryHosts ?? await IsConfiguredAsync(subject, cancellationToken)
                ? []
                : [Finding.Problem(RegistryHosts.NotRead, RegistryHosts.HowToRead)];
        }
        catch (CriException)
        {
            // RuntimeCheck says so.
            return [];
        }
    }

    /// <summary>containerd 2 does not tell it beside its status.</summary>
    private async Task<bool> IsConfiguredAsync(PreflightSubject subject, CancellationToken cancellationToken) =>
        await ContainerdDump.ReadAsync(host, subject.Paths, cancellationToken) is null or { RegistryFolders: RegistryHosts.Folder };
}
