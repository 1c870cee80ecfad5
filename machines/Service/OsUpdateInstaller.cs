using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Machines.Service;

/// <summary>Finds, downloads and installs OS updates. The kubelet package is excluded, because its version follows the cluster's.</summary>
internal sealed class OsUpdateInstaller(NodePaths paths, HostCommandRunner programs, Action<string> log)
{
    /// <summary>The file with which packages ask for a reboot (Debian Policy 9.12). It disappears at the next boot.</summary>
    private const string RebootMarker = "/run/reboot-required";

    /// <summary>The exit code with which dnf says that it has found updates.</summary>
    private const int UpdatesFound = 100;

    private const string InstallLimit = "30m";

    /// <summary>The updates that the last check found; the operator approves exactly these. Null if none has run in this process.</summary>
    private List<PackageUpdate>? _checked;

    /// <summary>Refreshes the package lists and downloads pending updates, so that a drained node need not wait for a mirror.</summary>
    /// <param name="hasFailed">Whether the last installation failed. If so, it is completed first, or apt would download nothing.</param>
    public async Task<MachineUpdatesStatus> CheckAsync(MachineUpdatesSpec policy, bool hasFailed, CancellationToken cancellationToken)
    {
        var status = new MachineUpdatesStatus();
        var problem = await MachineException.ProblemOfAsync(async () =>
        {
            status.Kernel = (await programs.RunAsync(["uname", "--kernel-release"], cancellationToken)).Trim();
            var commands = Commands(policy);

            // One unreachable package source fails the refresh, but must not block updates from the other sources.
            status.Problem = await MachineException.ProblemOfAsync(() => programs.RunAsync(commands.Refresh, cancellationToken));
            if (hasFailed && policy.Installs())
                await ResumeAsync(commands, cancellationToken);
            status.RebootPending = await NeedsRebootAsync(policy, cancellationToken);
            var pending = _checked = await PendingAsync(commands, cancellationToken);
            (status.Pending, status.Packages) = (pending.Count, NameList.Of(pending.Select(update => update.Name)));
            if (policy.Installs() && pending.Count > 0)
                await RunAsync("the download", [.. commands.Install(pending), commands.DownloadOnly], "10m", cancellationToken);
            status.Id = PoolKubelet.IdOf(string.Join('\n', pending));
        });
        return status with { Problem = status.Problem ?? problem };
    }

    /// <summary>Installs what the last check has found. Safe to repeat.</summary>
    /// <exception cref="MachineException">The installation failed, or containerd does not start afterwards.</exception>
    public async Task InstallAsync(MachineUpdatesSpec policy, CancellationToken cancellationToken)
    {
        var commands = Commands(policy);
        await ResumeAsync(commands, cancellationToken);

        // Install only the versions that the last check found. If another program fetched newer lists, those need their own rollout.
        var pending = (await PendingAsync(commands, cancellationToken)).FindAll(update => _checked?.Contains(update) != false);
        log($"installing updates: {string.Join(", ", pending.Select(update => $"{update.Name} {update.Version}"))}");

        // Record that a new kernel needs a reboot. Debian's kernel packages record that only if unattended-upgrades is installed.
        if (pending.Exists(update => update.Name.StartsWith("linux-image-", StringComparison.Ordinal)))
            await File.AppendAllTextAsync(paths.At(RebootMarker), "", cancellationToken);

        // Dependencies must stay marked as automatically installed, or `apt autoremove` would never remove them.
        var automatic = commands.MarksAsManual
            ? HostCommandRunner.Lines(await programs.RunAsync(["apt-mark", "showauto"], cancellationToken))
            : [];
        var problem = await MachineException.ProblemOfAsync(() =>
            RunAsync("the installation", commands.Install(pending), InstallLimit, cancellationToken)
        );
        if (automatic.Intersect(pending.Select(update => update.Name), StringComparer.Ordinal).ToArray() is { Length: > 0 } dependencies)
            await programs.TryAsync(["apt-mark", "auto", .. dependencies], cancellationToken);
        if (problem is not null)
            throw new MachineException(problem);

        // Restart containerd now, while the update is being verified. Otherwise a broken new binary would fail only at some later boot.
        var systemd = new Systemd(programs);
        await systemd.RunAsync(["daemon-reload"], cancellationToken);
        if ((await systemd.StateAsync(Systemd.Containerd, cancellationToken)).Exists)
            await systemd.RestartAsync(Systemd.Containerd, cancellationToken);
    }

    public async Task<bool> NeedsRebootAsync(MachineUpdatesSpec policy, CancellationToken cancellationToken) =>
        File.Exists(paths.At(RebootMarker))
        || (
            Commands(policy).AskForReboot is { } question
            && await programs.TryAsync(question, cancellationToken) is { ExitCode: 1 } answer
            && answer.Output.Contains("Reboot is required", StringComparison.Ordinal)
        );

    private OsUpdateCommands Commands(MachineUpdatesSpec policy) =>
        OsUpdateCommands.Of(paths, policy.Automatic == MachineUpdatesSpec.Security);

    /// <summary>
    /// Tries to finish an interrupted installation. Failure is tolerated, because the next installation may replace the broken package.
    /// </summary>
    private async Task ResumeAsync(OsUpdateCommands commands, CancellationToken cancellationToken)
    {
        foreach (var command in commands.Resume)
            await programs.TryAsync(command, cancellationToken, InstallLimit);
    }

    private async Task<List<PackageUpdate>> PendingAsync(OsUpdateCommands commands, CancellationToken cancellationToken)
    {
        var run = await programs.TryAsync(commands.List, cancellationToken);
        List<PackageUpdate> found = [.. commands.Parse(run.Output)];
        return run.ExitCode == 0 || (run.ExitCode == UpdatesFound && found.Count > 0)
            ? [.. found.Where(update => update.Name != "kubelet").OrderBy(update => update.Name, StringComparer.Ordinal)]
            : throw HostCommandRunner.Failure("listing the updates", run);
    }

    /// <param name="what">A short name for the command in messages, because the command may list hundreds of packages.</param>
    private async Task RunAsync(string what, string[] command, string limit, CancellationToken cancellationToken)
    {
        if (await programs.TryAsync(command, cancellationToken, limit) is { ExitCode: not 0 } run)
            throw HostCommandRunner.Failure(what, run, limit);
    }
}
