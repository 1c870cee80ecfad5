using Cpctl.Api.Contract;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Destinations;
using Cpctl.Updates.Automatic;

namespace Cpctl.Cli.Services;

/// <summary>The dependencies of every command: console streams, clock, host and node paths.</summary>
internal sealed record CliServices(CliConsole Console, TimeProvider Time, IHost Host, NodePaths Paths) : NodeServices(Time, Host, Paths)
{
    public TargetClusterPrinter TargetClusterLine { get; init; } = new(Console.Error);

    /// <summary>Whether the command runs on a node after being forwarded from a workstation.</summary>
    public bool IsRemote { get; init; }

    /// <summary>Starts returning the process's unused memory to the system, until the result is disposed.</summary>
    public Func<TimeProvider, IDisposable?> TrimMemory { get; init; } = time => new MemoryTrimmer(time);

    /// <summary>A hook that can replace the dependencies of automatic updates and upgrade trials, such as <c>cpctl verify</c>.</summary>
    public Func<UpdateControllerDependencies, UpdateControllerDependencies> Updates { get; init; } = usual => usual;

    /// <summary>The dependencies for opening backups in a command that has no --kubeconfig option. They never use ~/.kube/config.</summary>
    public BackupOpenDependencies Backups => BackupsOf(ClusterTarget.WithoutHome);

    public BackupOpenDependencies BackupsOf(ClusterTarget cluster) =>
        new(this, () => ClusterConnection.Open(this, cluster), Console.InIsTerminal ? null : Console.OpenInput);

    public static CliServices OfProcess()
    {
        var paths = new NodePaths();
        return new(
            CliConsole.OfProcess(),
            TimeProvider.System,
            new LinuxHost(),
            paths.WithRuntime(RuntimeSocketSelector.Remembered(paths))
        );
    }

    /// <summary>Returns the services with the container runtime that --cri-socket names, or else the one found on the machine.</summary>
    /// <exception cref="CpctlException">See <see cref="RuntimeSocketSelector.Choose"/>.</exception>
    public CliServices WithRuntime(string? socket) => this with { Paths = RuntimeSocketSelector.Choose(Paths, socket) };
}
