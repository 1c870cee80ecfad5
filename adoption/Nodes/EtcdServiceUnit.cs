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

    /// <summary>Runs a program; replaced by tests.</summary>
    internal Func<string, IReadOnlyList<string>, CancellationToken, Task<ProgramRunResult>> Run { get; init; } = ProgramRunResult.RunAsync;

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

    /// <summary>Lets the service run on, but start only while cpctl has no manifest of etcd. A reboot thus starts one of the two.</summary>
    public Task YieldAsync(CancellationToken cancellationToken) =>
        WriteAsync($"ConditionPathExistsGlob=!{paths.OnNode(paths.Manifest($"{ComponentNames.Etcd}-r*"))}", cancellationToken);

    public async Task<bool> IsActiveAsync(CancellationToken cancellationToken) =>
        (await Run("systemctl", ["is-active", "--quiet", name], cancellationToken)).ExitCode == 0;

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
        await RequireAsync("systemctl", ["stop", name], cancellationToken);
        await ForgetFailureAsync(cancellationToken);
    }

    /// <summary>Gives the files that cpctl's etcd wrote as root to the unit's user, and starts the service without waiting.</summary>
    public async Task StartAsync(string dataDirectory, CancellationToken cancellationToken)
    {
        // systemd itself gives a dynamic user its directory.
        if (await PropertyAsync("User") is { Length: > 0 } user && await PropertyAsync("DynamicUser") != "yes")
        {
            var owner = $"{user}:{await PropertyAsync("Group")}";
            await RequireAsync("chown", ["-R", "-H", "--from=0", owner, dataDirectory], cancellationToken);
        }

        await YieldAsync(cancellationToken);
        await ForgetFailureAsync(cancellationToken);
        await RequireAsync("systemctl", ["start", "--no-block", name], cancellationToken);

        async Task<string> PropertyAsync(string property) =>
            (await RequireAsync("systemctl", ["show", "--value", "-p", property, name], cancellationToken)).Trim();
    }

    /// <summary>Removes cpctl's drop-in.</summary>
    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        AtomicFile.Delete(DropIn);
        var directory = Path.GetDirectoryName(DropIn)!;
        if (!Directory.EnumerateFileSystemEntries(directory).Any())
            Directory.Delete(directory);
        await RequireAsync("systemctl", ["daemon-reload"], cancellationToken);
    }

    private async Task WriteAsync(string settings, CancellationToken cancellationToken)
    {
        const string Header = "# cpctl runs this etcd member as a static pod. `cpctl adopt abort` returns it to this unit.";
        AtomicFile.Write(DropIn, $"{Header}\n[Unit]\n{settings}\n", FileModes.Public);
        await RequireAsync("systemctl", ["daemon-reload"], cancellationToken);
    }

    /// <summary>Clears the state "failed" that a kill leaves. systemctl fails if it has unloaded the unit, which is as good.</summary>
    private Task<ProgramRunResult> ForgetFailureAsync(CancellationToken cancellationToken) =>
        Run("systemctl", ["reset-failed", name], cancellationToken);

    private async Task<string> RequireAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var run = await Run(program, arguments, cancellationToken);
        return run.ExitCode == 0
            ? run.Output
            : throw new IOException($"{program} {string.Join(' ', arguments)} failed: {run.Error.Trim()}");
    }
}
