using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Reset;
using Cpctl.Cli.Apply;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Reset;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Reset;

/// <summary><c>cpctl reset</c>: removes this node from its cluster and archives its files; with -f, every host in a cluster file.</summary>
internal sealed class ResetHandler(CliServices services, bool yes, bool dryRun)
{
    public async Task<int> NodeAsync(string? socket, CancellationToken cancellationToken)
    {
        var node = services.WithRuntime(socket);
        var reset = new NodeReset(node, ClusterConnection.Options(node.Console), new ConsoleDialog(node, "reset"));
        await node.Console.Out.WriteAsync(await reset.RunAsync(yes, dryRun, cancellationToken));
        return (int)ExitCode.Done;
    }

    public async Task<int> ClusterAsync(string path, SshOptions ssh, string? key, bool skipsBackup, CancellationToken cancellationToken)
    {
        var (console, lines) = (services.Console, new MultiHostProgressDisplay(services.Console, services.Time));
        var file = await ClusterFile.ReadAsync(path, cancellationToken);
        using var reset = new ClusterReset(file, ssh, dryRun, services.Time, lines);
        var steps = await lines.ShowAsync(reset.PlanAsync(key, skipsBackup, cancellationToken), cancellationToken);
        foreach (var step in steps.DefaultIfEmpty("Nothing to do: no host of the file is a node."))
            await console.Out.WriteLineAsync($"{step}");
        if (dryRun || steps.Count == 0)
            return (int)ExitCode.Done;
        if (!yes)
            ConfirmationPrompt.Ask(console, "reset", "This ends the cluster and all its pods.", file.Endpoint);
        return ApplyReportText.Write(console, await lines.ShowAsync(reset.RunAsync(cancellationToken), cancellationToken), isDryRun: false);
    }
}
