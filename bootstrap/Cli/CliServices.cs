using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Cli;

/// <summary>What every command is given from outside: streams, time, the machine and where its files are.</summary>
internal sealed record CliServices(CliConsole Console, TimeProvider Time, IHost Host, NodePaths Paths) : NodeServices(Time, Host, Paths)
{
    public BackupAccess Backups => new(this, () => ClusterConnection.Open(this, null), Console.InIsTerminal ? null : Console.OpenInput);

    public static CliServices OfProcess()
    {
        var paths = new NodePaths();
        return new(CliConsole.OfProcess(), TimeProvider.System, new LinuxHost(), paths.WithRuntime(RuntimeChoice.Remembered(paths)));
    }

    /// <summary>
    /// For a command that takes <see cref="CommonOptions.CriSocket"/>: with the runtime that the user or the machine names.
    /// </summary>
    /// <exception cref="CpctlException">As <see cref="RuntimeChoice.Choose"/> says.</exception>
    public CliServices WithRuntime(string? socket) => this with { Paths = RuntimeChoice.Choose(Paths, socket) };
}
