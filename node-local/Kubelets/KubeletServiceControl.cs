using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Starts and stops the kubelet service. Under systemd, it writes, enables and starts the units. Without systemd, the user's own process
/// supervisor is expected to start the kubelet as soon as its configuration file and its arguments file exist.
/// </summary>
public sealed partial class KubeletServiceControl(IHost host, NodePaths paths)
{
    /// <summary>The units to enable besides the kubelet. They handle the agent's requests or a shutdown, or repair the node.</summary>
    private static readonly string[] Watches =
    [
        KubeletUnits.RestartPath,
        KubeletUnits.TrialPath,
        HostSystemdUnits.RequestPath,
        HostSystemdUnits.Shutdown,
        HostSystemdUnits.Repair,
    ];

    /// <summary>
    /// The state files of the kubelet's CPU and memory managers. A kubelet refuses to start when they name another policy than its
    /// configuration.
    /// </summary>
    private static readonly string[] Checkpoints = ["cpu_manager_state", "memory_manager_state"];

    /// <summary>Runs systemctl; replaced by tests.</summary>
    internal Func<IReadOnlyList<string>, CancellationToken, Task<ProgramRunResult>> Systemctl { get; init; } =
        (arguments, token) => host.RunAsync("systemctl", arguments, token);

    /// <summary>
    /// Stops a kubelet that its OS package has started, and deletes its CPU and memory manager state. Call it before writing cpctl's files.
    /// With kubeadm's drop-in, that kubelet restarts until a configuration file appears, and would then run cpctl's pods with the wrong
    /// arguments. Without the drop-in, it has saved state for the default manager policies, which may conflict with cpctl's.
    /// </summary>
    /// <exception cref="CpctlException">A systemctl call failed.</exception>
    public async Task StopPackagedAsync(CancellationToken cancellationToken)
    {
        if (!host.HasSystemd || !KubeletUnits.HasKubelet(paths))
            return;
        await SystemctlAsync(["stop", KubeletUnits.Kubelet], cancellationToken);
        foreach (var checkpoint in Checkpoints.Select(name => Path.Combine(paths.KubeletDirectory, name)).Where(File.Exists))
            File.Delete(checkpoint);
    }

    /// <exception cref="CpctlException">A systemctl call failed.</exception>
    public async Task EnsureRunningAsync(CancellationToken cancellationToken)
    {
        AtomicFile.Write(paths.KubeletGuardFile, KubeletRollbackScript.Script(paths, paths.OnNode, Program), FileModes.Public);
        if (!host.HasSystemd)
            return;
        foreach (var (file, text) in Units(Program))
            AtomicFile.Write(file, text, FileModes.Public);

        // `systemctl enable` also reloads the unit files, so no daemon-reload is needed.
        await SystemctlAsync(["enable", .. Watches, KubeletUnits.Kubelet], cancellationToken);

        // Restart the kubelet unless it runs with cpctl's arguments; it may have started with its package's settings.
        if (!RunsAsWritten())
        {
            // Delete a restart request that the agent left behind before the node was reset; this restart fulfills it.
            if (File.Exists(paths.KubeletRestartFile))
                File.Delete(paths.KubeletRestartFile);
            await SystemctlAsync(["restart", KubeletUnits.Kubelet], cancellationToken);
        }

        await SystemctlAsync(["start", .. Watches], cancellationToken);
    }

    /// <summary>
    /// Restores the kubelet's rollback script and cpctl's systemd units, and enables and starts the units. It never waits for a unit,
    /// because systemd also runs this repair while it starts the kubelet. A kubelet that an administrator has stopped stays stopped until
    /// the next boot.
    /// </summary>
    /// <exception cref="CpctlException">A systemctl call failed.</exception>
    public async Task RepairAsync(FileRepair repair, CancellationToken cancellationToken)
    {
        var kubelet = RecordedProgram(paths) ?? Program;
        repair.Restore(paths.KubeletGuardFile, KubeletRollbackScript.Script(paths, paths.OnNode, kubelet), FileModes.Public);
        if (!host.HasSystemd)
            return;

        // Skip masked units (links to /dev/null), because an administrator has masked them on purpose.
        var units = Units(kubelet).Where(unit => new FileInfo(unit.File).LinkTarget != "/dev/null").ToList();
        var restored = units.Where(unit => repair.Restore(unit.File, unit.Text, FileModes.Public)).Select(unit => unit.File).ToList();
        if (restored.Count > 0)
            await SystemctlAsync(["daemon-reload"], cancellationToken);

        string[] watches = [.. Watches.Where(watch => units.Exists(unit => unit.File == KubeletUnits.FileOf(paths, watch)))];
        string[] disabled = [.. watches.Append(KubeletUnits.Kubelet).Where(unit => !IsEnabled(unit))];
        if (disabled.Length > 0)
            await SystemctlAsync(["enable", .. disabled], cancellationToken);

        var states = (await Systemctl(["is-active", .. watches], cancellationToken)).Output.Split('\n');
        string[] stopped = [.. watches.Zip(states).Where(unit => unit.Second is "inactive" or "failed").Select(unit => unit.First)];
        if (stopped.Length > 0)
            await SystemctlAsync(["start", "--no-block", .. stopped], cancellationToken);

        // Restart the kubelet if its drop-in or unit was missing, because it either did not start or started with its package's arguments.
        var ownUnit = KubeletUnits.FileOf(paths, KubeletUnits.Kubelet);
        if ((restored.Contains(paths.KubeletDropInFile) || restored.Contains(ownUnit)) && Find() is null)
            await SystemctlAsync(["restart", "--no-block", KubeletUnits.Kubelet], cancellationToken);
    }

    /// <summary>Stops the kubelet of a node that leaves its cluster, and keeps it from restarting.</summary>
    public async Task EnsureStoppedAsync(CancellationToken cancellationToken)
    {
        if (!host.HasSystemd)
        {
            // Without systemd, request a restart instead: the kubelet's configuration is gone, so its supervisor can't start it again.
            KubeletRestartRequester.Request(paths);
            return;
        }

        await RemoveUnitsAsync(stopsKubelet: true, cancellationToken);
    }

    /// <summary>
    /// Stops and deletes cpctl's units and drop-ins. If the kubelet is left running, its next restart uses its OS package's arguments.
    /// </summary>
    public async Task RemoveUnitsAsync(bool stopsKubelet, CancellationToken cancellationToken)
    {
        // Disable only the units that exist, because systemctl fails for a missing one.
        var ours = KubeletUnits.Present(paths);
        var hasKubelet = ours.Contains(KubeletUnits.FileOf(paths, KubeletUnits.Kubelet)) || KubeletUnits.HasKubelet(paths);
        if (Present([.. Watches, HostSystemdUnits.Service]) is [_, ..] watches)
            await SystemctlAsync(["disable", "--now", .. watches], cancellationToken);
        if (stopsKubelet && hasKubelet)
        {
            // Stop cpctl's restart services first: a restart that a path unit has already triggered would cancel the kubelet's stop.
            if (Present([KubeletUnits.RestartService, KubeletUnits.TrialService]) is [_, ..] restarts)
                await SystemctlAsync(["stop", .. restarts], cancellationToken);
            await SystemctlAsync(["disable", "--now", KubeletUnits.Kubelet], cancellationToken);
        }

        if (ours.Count == 0)
            return;

        KubeletUnits.Remove(ours);
        await SystemctlAsync(["daemon-reload"], cancellationToken);

        string[] Present(string[] units) => [.. units.Where(unit => ours.Contains(KubeletUnits.FileOf(paths, unit)))];
    }

    /// <summary>Finds the kubelet process that runs with cpctl's configuration; null if there is none.</summary>
    public RunningProcess? Find() =>
        host.FindProcesses("kubelet").FirstOrDefault(process => process.Flag("config") == paths.OnNode(paths.KubeletConfigFile));

    /// <summary>Whether the running kubelet has the arguments that its systemd unit currently specifies.</summary>
    private bool RunsAsWritten() =>
        Find() is { } running
        && File.ReadAllText(paths.KubeletEnvironmentFile)
            .Contains($"=\"{string.Join(' ', running.Arguments.Skip(1))}\"\n", StringComparison.Ordinal);

    /// <summary>The path of the installed kubelet: the one that its own unit starts, or else from $PATH.</summary>
    public string Program =>
        SystemdService.TryRead(paths, KubeletUnits.Kubelet, host.HostName, withoutOwn: true)?.Command is [['/', ..] program, ..]
        && Path.GetFileName(program) == "kubelet"
        && File.Exists(paths.At(program))
            ? program
            : host.FindProgram("kubelet") ?? "/usr/bin/kubelet";

    private IReadOnlyList<(string File, string Text)> Units(string kubelet) =>
        KubeletUnits.All(paths, kubelet, host.FindProgram("systemctl") ?? "/bin/systemctl");

    private bool IsEnabled(string unit) =>
        new FileInfo(KubeletUnits.FileOf(paths, $"multi-user.target.wants/{unit}")).LinkTarget is not null;

    /// <summary>
    /// Returns the kubelet's path as recorded in cpctl's systemd drop-in or rollback script; null if neither has it. Prefer it to
    /// $PATH, which may lack the kubelet's directory when cpctl runs in a systemd unit.
    /// </summary>
    public static string? RecordedProgram(NodePaths paths) =>
        new[] { paths.KubeletDropInFile, paths.KubeletGuardFile }
            .Where(File.Exists)
            .Select(file => NamedKubelet().Match(File.ReadAllText(file)))
            .FirstOrDefault(match => match.Success)
            ?.Groups["path"]
            .Value;

    [GeneratedRegex(
        @"(CPCTL_KUBELET|ExecStart)=(?<path>(/[\w.+@-]+)*/kubelet)(?=[\s;])",
        RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex NamedKubelet();

    /// <exception cref="CpctlException">A systemctl call failed.</exception>
    public async Task SystemctlAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var run = await Systemctl(arguments, cancellationToken);
        if (run.ExitCode == 0)
            return;
        throw new CpctlException(
            ExitCode.Failed,
            $"systemctl {string.Join(' ', arguments)} failed",
            run.Error.Trim(),
            $"`systemctl status {arguments[^1]}` and `journalctl -u {arguments[^1]}` show the cause. "
                + "Correct it, then run the same command again."
        );
    }
}
