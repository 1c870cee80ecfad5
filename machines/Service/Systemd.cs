namespace Cpctl.Machines.Service;

internal sealed class Systemd(HostCommandRunner programs)
{
    public const string Kubelet = "kubelet.service";
    public const string Containerd = "containerd.service";

    /// <exception cref="MachineException">systemctl failed.</exception>
    public Task RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        programs.RunAsync(["systemctl", .. arguments], cancellationToken);

    /// <summary>Starts or restarts a unit, even one that has hit systemd's start limit after repeated failures.</summary>
    /// <exception cref="MachineException">The unit did not start. The message includes the end of its log, for users who can't log
    /// in.</exception>
    public async Task RestartAsync(string unit, CancellationToken cancellationToken)
    {
        await programs.TryAsync(["systemctl", "reset-failed", unit], cancellationToken);
        var run = await programs.TryAsync(["systemctl", "restart", unit], cancellationToken);
        if (run.ExitCode == 0)
            return;

        var log = await programs.TryAsync(
            ["journalctl", "--quiet", "--output=cat", "--lines=2", "--since=-5min", $"_SYSTEMD_UNIT={unit}"],
            cancellationToken
        );
        var why = HostCommandRunner
            .Lines(run.Error)
            .Take(1)
            .Concat(HostCommandRunner.Lines(log.Output))
            .Select(line => line[..Math.Min(line.Length, 300)]);
        throw new MachineException($"{unit} does not start: {string.Join(' ', why)}");
    }

    /// <exception cref="MachineException">systemctl failed.</exception>
    public async Task<UnitState> StateAsync(string unit, CancellationToken cancellationToken)
    {
        var lines = HostCommandRunner.Lines(
            await programs.RunAsync(["systemctl", "show", "--property=LoadState,ActiveState,UnitFileState", unit], cancellationToken)
        );
        return new(Value("LoadState=") != "not-found", Value("ActiveState="), Value("UnitFileState="));

        string Value(string prefix) => Array.Find(lines, line => line.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..] ?? "";
    }
}

/// <summary>A unit's state in the terms of systemctl(1).</summary>
/// <param name="Exists">Whether the unit has a file.</param>
/// <param name="Activity">active, inactive, failed, activating and so on.</param>
/// <param name="Enablement">enabled, disabled, static and so on.</param>
internal sealed record UnitState(bool Exists, string Activity, string Enablement)
{
    public bool IsActive() => Activity is "active" or "reloading";

    public bool IsStopped() => Activity is "inactive" or "failed";
}
