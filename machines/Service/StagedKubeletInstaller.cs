using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>Installs a <see cref="StagedKubelet"/> if its binary is on the machine, and keeps the old kubelet for a rollback.</summary>
internal sealed class StagedKubeletInstaller(NodePaths paths, MachineChangeLog ledger)
{
    /// <summary>The replaced kubelet is kept at the staged binary's path plus this suffix.</summary>
    private const string Before = ".before";

    private string Installed => paths.At(StagedKubelet.Installed);

    private string? Previous =>
        File.Exists(Installed)
            ? Directory.GetFiles(Path.GetDirectoryName(Installed)!, Path.GetFileName(StagedKubelet.PathOf("*" + Before))).FirstOrDefault()
            : null;

    public Task<IReadOnlyList<MachineConfigDifference>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<MachineConfigDifference>>(
            wanted.StagedKubelet is { } name && paths.At(StagedKubelet.PathOf(name)) is var staged && File.Exists(staged)
                ? [new($"kubelet {name} is not installed", () => ReplaceAsync(staged, Previous is null ? staged + Before : null))]
                : []
        );

    /// <summary>Returns the change that restores the previous kubelet. The failed binary returns to its staging path for a retry.</summary>
    public Task<IReadOnlyList<MachineConfigDifference>> BeforeAsync(MachineConfiguration _, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<MachineConfigDifference>>(
            Previous is { } previous ? [new("the kubelet was replaced", () => ReplaceAsync(previous, previous[..^Before.Length]))] : []
        );

    /// <summary>Deletes the previous kubelet binary, so that a later failed change does not roll back to it.</summary>
    public void ForgetPrevious()
    {
        if (Previous is { } previous)
            File.Delete(previous);
    }

    private Task ReplaceAsync(string kubelet, string? keepAs)
    {
        ledger.Update(entries => entries.Restarts.Add(Systemd.Kubelet));
        File.Replace(kubelet, Installed, keepAs);
        return Task.CompletedTask;
    }
}
