using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Machines.Service;

/// <summary>Keeps the kubelet package at the cluster's version, and pins it, so that OS upgrades don't change it.</summary>
internal sealed class KubeletPackageReconciler(NodePaths paths, MachineChangeLog ledger, HostCommandRunner programs)
{
    private const string DownloadLimit = "15m";
    private const string Packaged = "/usr/bin/kubelet";

    private KubeletPackageCommands Commands =>
        KubeletPackageCommands.Of(paths)
        ?? throw new MachineException("a kubelet from a package needs apt or dnf, and the machine has neither");

    public async Task<IReadOnlyList<MachineConfigDifference>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        if (wanted.KubeletPackage is not { } version)
        {
            return ledger.Entries.HoldsKubelet
                ? [new("package kubelet is no longer configured", () => ReleaseAsync(cancellationToken))]
                : [];
        }

        var installed = await InstalledAsync(cancellationToken);
        return !IsRelease(installed, version)
                ? [new($"package kubelet is {installed ?? "not installed"}", () => UpgradeAsync(installed, version, cancellationToken))]
            : await IsHeldAsync(cancellationToken) ? []
            : [new("package kubelet is not held", () => HoldAsync(cancellationToken))];
    }

    /// <summary>
    /// Returns the change that reinstalls the previous kubelet package, when reverting to a configuration that names no version.
    /// </summary>
    public async Task<IReadOnlyList<MachineConfigDifference>> BeforeAsync(MachineConfiguration good, CancellationToken cancellationToken) =>
        good.KubeletPackage is null && ledger.Entries.KubeletBefore is { } before && before != await InstalledAsync(cancellationToken)
            ? [new($"package kubelet was {before}", () => InstallAsync(before, cancellationToken))]
            : [];

    /// <summary>Whether a package version, such as 1.20.2-1.1, belongs to the given Kubernetes release.</summary>
    private static bool IsRelease(string? package, string release) => package?.Split('-', '+')[0] == release;

    private async Task<string?> InstalledAsync(CancellationToken cancellationToken) =>
        (await programs.TryAsync(Commands.Installed, cancellationToken)).Output.Split(' ') is ["installed", var version] ? version : null;

    private async Task<bool> IsHeldAsync(CancellationToken cancellationToken) =>
        (await programs.TryAsync(Commands.Held, cancellationToken)).Output.Contains(Commands.HeldMark, StringComparison.Ordinal);

    private async Task UpgradeAsync(string? installed, string release, CancellationToken cancellationToken)
    {
        var started = KubeletServiceControl.RecordedProgram(paths) ?? Packaged;
        if (FileLocation.Real(paths.At(started)) != FileLocation.Real(paths.At(Packaged)))
            throw new MachineException($"the package would not replace {started}: move that file to {Packaged}, and leave a link to it");

        // Tolerate a failed refresh: one unreachable source fails it, although another may have the package.
        var refresh = await programs.TryAsync(Commands.Refresh, cancellationToken);
        var offered = await programs.TryAsync(Commands.Offered, cancellationToken);
        var cause = HostCommandRunner.Lines(refresh.Error).FirstOrDefault();
        var version = offered.Output.Split([' ', '\n']).FirstOrDefault(word => IsRelease(word, release))
            ?? throw new MachineException($"no package source of the machine has kubelet {release}. {cause}".TrimEnd(' ', '.'));
        ledger.Update(entries => entries.KubeletBefore ??= installed);
        await InstallAsync(version, cancellationToken);
    }

    private async Task InstallAsync(string version, CancellationToken cancellationToken)
    {
        var wasHeld = await IsHeldAsync(cancellationToken);
        ledger.Update(entries =>
        {
            entries.Restarts.Add(Systemd.Kubelet);
            entries.HoldsKubelet |= !wasHeld;
        });
        await programs.TryAsync(Commands.Prepare, cancellationToken, DownloadLimit);
        await programs.RunAsync(Commands.Install(version), cancellationToken, DownloadLimit);
        await programs.RunAsync(Commands.Hold, cancellationToken);
    }

    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        ledger.Update(entries => entries.HoldsKubelet = true);
        await programs.RunAsync(Commands.Hold, cancellationToken);
    }

    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (await IsHeldAsync(cancellationToken))
            await programs.RunAsync(Commands.Unhold, cancellationToken);
        ledger.Update(entries => entries.HoldsKubelet = false);
    }
}
