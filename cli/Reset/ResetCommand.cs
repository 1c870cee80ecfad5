using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Reset;

internal static class ResetCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "reset",
            "Remove this node from its cluster and archive its files, or with -f take a whole cluster down.",
            """
            The node first leaves etcd and the API. Then everything on it stops, and its files move to /var/lib/cpctl/archive.
            Nothing is deleted, except keys that other nodes have, too. The command refuses (exit code 3) if the cluster would
            lose its quorum. Resetting the last control-plane node ends the cluster.

            With -f, the command runs on your own machine, and needs only ssh. It makes a last backup, stores it beside the file
            and verifies it. Then it resets the workers, and last the control-plane nodes. It resets nothing if the backup fails,
            a host does not answer, or one may belong to another cluster. After an interruption, run it again.

            Examples:
              cpctl reset --dry-run
              cpctl reset --yes
              cpctl reset -f cluster.yaml
            """
        );
        var file = command.AddText("--filename", "FILE", "Reset all hosts of this file of `cpctl apply`, instead of this node.", "-f");
        var identity = command.AddText(
            "--identity",
            "KEYFILE",
            "With -f: the recovery key for the last backup. [default: recovery.key beside the file]",
            "-i"
        );
        var skipBackup = command.AddFlag("--skip-backup", "With -f: make no last backup.");
        var yes = command.AddOption(CommonOptions.Yes());
        var socket = command.AddOption(CommonOptions.CriSocket());
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be done and whether it would be refused. Changes nothing."));
        var ssh = new SshOptionSet(command);
        command.Validators.Add(result =>
        {
            var hasFile = result.GetResult(file) is not null;
            Option[] unfit = hasFile ? [socket] : [identity, skipBackup, .. ssh.All];
            foreach (var option in unfit.Where(one => result.GetResult(one) is { Implicit: false }))
                result.AddError($"{option.Name} works only {(hasFile ? "without" : "with")} --filename.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                var handler = new ResetHandler(services, parsed.GetValue(yes), parsed.GetValue(dryRun));
                return parsed.GetValue(file) is { } path
                    ? handler.ClusterAsync(path, ssh.Of(parsed), parsed.GetValue(identity), parsed.GetValue(skipBackup), cancellationToken)
                    : handler.NodeAsync(parsed.GetValue(socket), cancellationToken);
            }
        );
        return command;
    }
}
