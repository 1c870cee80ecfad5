using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// The systemd unit that ran this node's etcd member before an adoption. A drop-in keeps it from starting beside cpctl's pod, and is the
/// only change: the unit's files and its enabled state stay as they are. Unlike a disabled or masked unit, the drop-in outlasts a package
/// upgrade and another run of the installer. Its directory also tells a resumed task the unit's name.
/// </summary>
internal sealed class EtcdServiceUnit(NodePaths paths, string name)
{
    private const string Units = "etc/systemd/system";

    private const string DropInName = "zz-cpctl-etcd.conf";

    /// <summary>Runs systemctl; replaced by tests.</summary>
    internal Func<IReadOnlyList<string>, CancellationToken, Task<ProgramRunResult>> Systemctl { get; init; } =
        (arguments, token) => ProgramRunResult.RunAsync("systemctl", arguments, token);

    public string Name => name;

    private string DropIn => paths.At($"{Units}/{name}.d/{DropInName}");

    /// <summary>Finds the unit that has cpctl's drop-in; null if there is none.</summary>
    public static EtcdServiceUnit? Find(NodePaths paths) =>
        Directory.Exists(paths.At(Units))
            ? Directory
                .EnumerateDirectories(paths.At(Units), "*.service.d")
                .Where(directory => File.Exists(Path.Combine(directory, DropInName)))
                .Select(directory => new EtcdServiceUnit(paths, Path.GetFileNameWithoutExtension(directory)))
                .FirstOrDefault()
            : null;

    /// <summary>Leaves the service running, but blocks starts while cpctl's etcd manifest exists, so a reboot starts one etcd.</summary>
    public Task YieldAsync(CancellationToken cancellationToken) =>
        WriteAsync($"ConditionPathExistsGlob=!{paths.OnNode(paths.Manifest($"{ComponentNames.Etcd}-r*"))}", cancellationToken);

    public async Task<bool> IsActiveAsync(CancellationToken cancellationToken) =>
        (await Systemctl(["is-active", "--quiet", name], cancellationToken)).ExitCode == 0;

    /// <summary>Stops the service, and keeps it from starting until <see cref="StartAsync"/>.</summary>
    /// <param name="seconds">
    /// The time until systemd kills etcd. After SIGTERM, etcd sends its clients to other members and finishes their requests, but then
    /// waits for watches, which never end.
    /// </param>
    public async Task StopAsync(int seconds, CancellationToken cancellationToken)
    {
        await WriteAsync(
            FormattableString.Invariant(
                $"ConditionPathExists=!{paths.OnNode(DropIn)}\n\n[Service]\nRestart=no\nSendSIGKILL=yes\nTimeoutStopSec={seconds}"
            ),
            cancellationToken
        );
        await RequireAsync(["stop", name], cancellationToken);
        await ForgetFailureAsync(cancellationToken);
    }

    /// <summary>Kills the service to cut its stop short. Ignores the exit code: systemctl fails if it has already stopped.</summary>
    public Task KillAsync(CancellationToken cancellationToken) => Systemctl(["kill", "--signal=SIGKILL", name], cancellationToken);

    /// <summary>Starts the service without waiting for it. cpctl's manifest of etcd must be gone.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await YieldAsync(cancellationToken);
        await ForgetFailureAsync(cancellationToken);
        await RequireAsync(["start", "--no-block", name], cancellationToken);
    }

    /// <summary>Removes cpctl's drop-in.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        AtomicFile.Delete(DropIn);
        var directory = Path.GetDirectoryName(DropIn)!;
        if (!Directory.EnumerateFileSystemEntries(directory).Any())
            Directory.Delete(directory);
        await RequireAsync(["daemon-reload"], cancellationToken);
    }

    private async Task WriteAsync(string settings, CancellationToken cancellationToken)
    {
        const string Header = "# cpctl runs this etcd member as a static pod. `cpctl adopt abort` returns it to this unit.";
        AtomicFile.Write(DropIn, $"{Header}\n[Unit]\n{settings}\n", FileModes.Public);
        await RequireAsync(["daemon-reload"], cancellationToken);
    }

    /// <summary>Clears the "failed" state left by a kill. Ignores the exit code: systemctl fails if the unit is already unloaded.</summary>
    private Task<ProgramRunResult> ForgetFailureAsync(CancellationToken cancellationToken) =>
        Systemctl(["reset-failed", name], cancellationToken);

    private async Task RequireAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        if (await Systemctl(arguments, cancellationToken) is { ExitCode: not 0 } run)
            throw new IOException($"systemctl {string.Join(' ', arguments)} failed: {run.Error.Trim()}; see `journalctl -u {name}`");
    }
}
