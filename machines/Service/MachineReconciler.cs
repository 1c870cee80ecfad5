using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>Compares the machine with a configuration and fixes the differences. Problems are returned as human-readable clauses.</summary>
internal sealed class MachineReconciler
{
    private readonly MachineChangeLog _ledger;
    private readonly Action<string> _log;
    private readonly FileReconciler _files;
    private readonly SystemdUnitReconciler _units;
    private readonly KernelParameterReconciler _kernel;
    private readonly KubeletPackageReconciler _package;
    private readonly StagedKubeletInstaller _staged;
    private readonly ContainerdSettingsCheck _containerd;
    private readonly Comparison[] _inOrder;

    public MachineReconciler(NodePaths paths, MachineChangeLog ledger, HostCommandRunner programs, Action<string> log)
    {
        (_ledger, _log) = (ledger, log);
        _files = new FileReconciler(paths, ledger, programs);
        _units = new SystemdUnitReconciler(ledger, new Systemd(programs));
        _package = new KubeletPackageReconciler(paths, ledger, programs);
        _staged = new StagedKubeletInstaller(paths, ledger);
        _containerd = new ContainerdSettingsCheck(paths, programs);
        _kernel = new KernelParameterReconciler(paths, ledger, programs);
        // Keep this order: units stop before their files go, files configure packages and modules, and some sysctls need a loaded module.
        _inOrder =
        [
            _units.ReleasedAsync,
            _files.CompareAsync,
            _kernel.ModulesAsync,
            _kernel.SysctlsAsync,
            _package.CompareAsync,
            _staged.CompareAsync,
            _units.RestartsAsync,
            _units.CompareAsync,
            _containerd.CompareAsync,
        ];
    }

    private delegate Task<IReadOnlyList<MachineConfigDifference>> Comparison(
        MachineConfiguration wanted,
        CancellationToken cancellationToken
    );

    /// <summary>Whether a file that takes effect at boot has changed since the machine booted.</summary>
    public bool NeedsReboot => _files.NeedsReboot;

    /// <summary>Forgets the previous kubelet, so that if a later configuration fails, the node reverts to the one installed now.</summary>
    public void KeepKubelet()
    {
        _ledger.Update(entries => entries.KubeletBefore = null);
        _staged.ForgetPrevious();
    }

    /// <summary>Lists the differences. A comparison that fails counts as a difference.</summary>
    public Task<IReadOnlyList<string>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken) =>
        CompareAsync(_inOrder, wanted, cancellationToken);

    /// <summary>Rechecks the units and containerd, because a unit may start and fail a moment later.</summary>
    public async Task<string?> UnitProblemAsync(MachineConfiguration wanted, CancellationToken cancellationToken) =>
        await CompareAsync([_units.CompareAsync, _containerd.CompareAsync], wanted, cancellationToken) is [var first, ..] ? first : null;

    /// <summary>Applies a new configuration and stops at the first problem.</summary>
    public Task<string?> ApplyAsync(MachineConfiguration wanted, CancellationToken cancellationToken) =>
        ChangeAsync(_inOrder, wanted, stopsAtProblem: true, cancellationToken);

    /// <summary>Reverts as much as possible, so that one failure does not keep the kubelet or the network from recovering.</summary>
    public Task<string?> RevertAsync(MachineConfiguration good, CancellationToken cancellationToken) =>
        ChangeAsync(
            [.. _inOrder, _package.BeforeAsync, _package.CompareAsync, _staged.BeforeAsync, _units.RestartsAsync],
            good,
            stopsAtProblem: false,
            cancellationToken
        );

    /// <summary>Undoes all recorded changes to the machine when the node leaves its cluster. The kubelet stays stopped.</summary>
    public Task<string?> ReleaseAllAsync(CancellationToken cancellationToken) =>
        ChangeAsync(
            [_units.ReleasedAsync, _files.CompareAsync, _kernel.SysctlsAsync, _package.CompareAsync, _units.RestartsWithoutKubeletAsync],
            new MachineConfiguration(),
            stopsAtProblem: false,
            cancellationToken
        );

    /// <summary>Restores the machine's settings that have drifted from its configuration. Never causes a reboot.</summary>
    public async Task<string?> CorrectAsync(MachineConfiguration good, CancellationToken cancellationToken)
    {
        var problem = await ChangeAsync(_inOrder, good, stopsAtProblem: false, cancellationToken);
        _ledger.Update(entries => entries.AtBoot.Clear());
        return problem;
    }

    private static async Task<IReadOnlyList<string>> CompareAsync(
        Comparison[] parts,
        MachineConfiguration wanted,
        CancellationToken cancellationToken
    )
    {
        var differences = new List<string>();
        foreach (var part in parts)
        {
            var (changes, problem) = await TryAsync(part, wanted, cancellationToken);
            differences.AddRange(problem is null ? changes.Select(change => change.Difference) : [problem]);
        }

        return differences;
    }

    private static async Task<(IReadOnlyList<MachineConfigDifference> Changes, string? Problem)> TryAsync(
        Comparison part,
        MachineConfiguration wanted,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<MachineConfigDifference> changes = [];
        var problem = await MachineException.ProblemOfAsync(async () => changes = await part(wanted, cancellationToken));
        return (changes, problem);
    }

    /// <summary>Changes the machine to match a configuration, and returns the first problem; null if there is none.</summary>
    private async Task<string?> ChangeAsync(
        Comparison[] parts,
        MachineConfiguration wanted,
        bool stopsAtProblem,
        CancellationToken cancellationToken
    )
    {
        string? first = null;
        foreach (var part in parts)
        {
            var (changes, problem) = await TryAsync(part, wanted, cancellationToken);
            first ??= problem;
            foreach (var change in changes)
            {
                if (stopsAtProblem && first is not null)
                    return first;

                _log($"changing the machine: {change.Difference}");
                problem = await MachineException.ProblemOfAsync(change.ApplyAsync);
                first ??= problem;
            }
        }

        return first;
    }
}

/// <summary>One way in which the machine differs from its configuration.</summary>
/// <param name="Difference">A human-readable clause. Never includes the content of a file.</param>
/// <param name="ApplyAsync">Fixes the difference.</param>
internal sealed record MachineConfigDifference(string Difference, Func<Task> ApplyAsync);
