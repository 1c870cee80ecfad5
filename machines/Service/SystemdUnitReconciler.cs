using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;

namespace Cpctl.Machines.Service;

/// <summary>Manages whether units run and are enabled, and performs the restarts that changed files need.</summary>
internal sealed class SystemdUnitReconciler(MachineChangeLog ledger, Systemd systemd)
{
    /// <summary>Restores the original state of units that are no longer configured.</summary>
    public Task<IReadOnlyList<MachineConfigDifference>> ReleasedAsync(MachineConfiguration wanted, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<MachineConfigDifference>>([
            .. ledger
                .Entries.Units.Keys.Except(Managed(wanted).Select(unit => unit.Name), StringComparer.Ordinal)
                .Select(unit => new MachineConfigDifference($"{unit} is no longer configured", () =>
                    ReleaseAsync(unit, cancellationToken)
                )),
        ]);

    public Task<IReadOnlyList<MachineConfigDifference>> RestartsAsync(MachineConfiguration _, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<MachineConfigDifference>>([
            .. ledger
                .Entries.Restarts.Order(StringComparer.Ordinal)
                .Select(unit => new MachineConfigDifference($"{unit} has not taken up its new files", () =>
                    RestartAsync(unit, cancellationToken)
                )),
        ]);

    /// <summary>
    /// Lists the unit restarts that changed files need, except the kubelet's. For the kubelet, systemd only reloads the unit files, so a
    /// stopped kubelet stays stopped.
    /// </summary>
    public async Task<IReadOnlyList<MachineConfigDifference>> RestartsWithoutKubeletAsync(
        MachineConfiguration wanted,
        CancellationToken cancellationToken
    )
    {
        if (ledger.Entries.Restarts.Contains(Systemd.Kubelet))
        {
            await systemd.RunAsync(["daemon-reload"], cancellationToken);
            ledger.Update(entries => entries.Restarts.Remove(Systemd.Kubelet));
        }

        return await RestartsAsync(wanted, cancellationToken);
    }

    public async Task<IReadOnlyList<MachineConfigDifference>> CompareAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        var changes = new List<MachineConfigDifference>();
        foreach (var unit in Managed(wanted))
        {
            var runs = unit.WantedState() == SystemdUnitSpec.Running;
            var state = await systemd.StateAsync(unit.Name, cancellationToken);
            if (IsOtherActivity(state, runs) || IsOtherEnablement(state, runs))
                changes.Add(new($"{unit.Name} is {(IsOtherActivity(state, runs) ? state.Activity : state.Enablement)}", ChangeAsync));

            Task ChangeAsync()
            {
                ledger.Update(entries => entries.Units.TryAdd(unit.Name, state));
                return SetAsync(unit.Name, state, runs, runs, cancellationToken);
            }
        }

        return changes;
    }

    private static IEnumerable<SystemdUnitSpec> Managed(MachineConfiguration wanted) =>
        wanted.Spec.Units.Where(unit => unit.WantedState() != SystemdUnitSpec.Unmanaged);

    private static bool IsOtherActivity(UnitState state, bool runs) => runs ? !state.IsActive() : !state.IsStopped();

    /// <summary>
    /// Whether a unit is disabled when it should be enabled, or the reverse. A unit without an [Install] section is neither.
    /// </summary>
    private static bool IsOtherEnablement(UnitState state, bool isEnabled) => state.Enablement == (isEnabled ? "disabled" : "enabled");

    private async Task SetAsync(string unit, UnitState state, bool runs, bool isEnabled, CancellationToken cancellationToken)
    {
        if (IsOtherEnablement(state, isEnabled))
            await systemd.RunAsync([isEnabled ? "enable" : "disable", unit], cancellationToken);
        if (IsOtherActivity(state, runs))
            await (runs ? systemd.RestartAsync(unit, cancellationToken) : systemd.RunAsync(["stop", unit], cancellationToken));
    }

    private async Task ReleaseAsync(string unit, CancellationToken cancellationToken)
    {
        var (before, state) = (ledger.Entries.Units[unit], await systemd.StateAsync(unit, cancellationToken));
        await SetAsync(unit, state, state.Exists && before.IsActive(), before.Enablement == "enabled", cancellationToken);
        ledger.Update(entries => entries.Units.Remove(unit));
    }

    /// <summary>
    /// Restarts a systemd unit after its files have changed. A failed unit is restarted too, because the change may fix it. Template units
    /// are skipped. So are slices and mounts, whose restart would stop everything in them.
    /// </summary>
    private async Task RestartAsync(string unit, CancellationToken cancellationToken)
    {
        await systemd.RunAsync(["daemon-reload"], cancellationToken);
        var canRestart =
            Path.GetExtension(unit) is ".service" or ".socket" or ".timer" or ".path" && !unit.Contains("@.", StringComparison.Ordinal);
        var isEssential = unit is Systemd.Kubelet or Systemd.Containerd;
        var problem =
            canRestart && (isEssential || await systemd.StateAsync(unit, cancellationToken) is { Exists: true, Activity: not "inactive" })
                ? await MachineException.ProblemOfAsync(() => systemd.RestartAsync(unit, cancellationToken))
                : null;
        // Try the restart only once: a unit that was already broken must not fail every later configuration.
        ledger.Update(entries => entries.Restarts.Remove(unit));
        if (problem is not null)
            throw new MachineException(problem);
    }
}
