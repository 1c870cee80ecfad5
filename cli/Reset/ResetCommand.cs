using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Reset;

internal static class ResetCommand
{
    public static Command Create(CliServices services)
    {
        var yes = CommonOptions.Yes();
        var socket = CommonOptions.CriSocket();
        var dryRun = CommonOptions.DryRun("Show what would be done and whether it would be refused. Changes nothing.");
        var command = new DetailedCommand(
            "reset",
            "Remove this node from its cluster and archive its files.",
            """
            The node first leaves etcd and the API. Then everything on it stops, and its files move to /var/lib/cpctl/archive.
            Nothing is deleted, except keys that other nodes have, too. The command refuses (exit code 3) if the cluster would
            lose its quorum. Resetting the last control-plane node ends the cluster.

            Examples:
              cpctl reset --dry-run
              cpctl reset --yes
            """
        )
        {
            yes,
            socket,
            dryRun,
        };
        command.SetAction(
            (parsed, cancellationToken) =>
                new ResetHandler(services.WithRuntime(parsed.GetValue(socket))).RunAsync(
                    parsed.GetValue(yes),
                    parsed.GetValue(dryRun),
                    cancellationToken
                )
        );
        return command;
    }
}
