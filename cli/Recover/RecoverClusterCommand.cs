using Cpctl.Api.Contract;
using Cpctl.Cli.Apply;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Recover;

namespace Cpctl.Cli.Recover;

/// <summary><c>cpctl recover -f</c>: runs on the user's workstation and recovers the cluster that a cluster file describes.</summary>
internal static class RecoverClusterCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "recover",
            "Recover the control plane: with -f from your own machine, or with a subcommand on a surviving node.",
            """
            The command asks every host of the file over ssh, and shows what is left. While etcd has its quorum, it proposes to
            replace the lost nodes. Otherwise it compares every disk and backup by its last write, proposes the one that loses
            least, and shows the ways that it rejects. After one confirmation it does so, joins the other hosts and verifies the
            cluster. It does not apply the file's settings. The recovery key stays here: a host that the file calls control-plane
            gets only what opens the one backup. After an interruption, run it again.

            Exit codes: 0 done, 1 failed, 2 invalid input or not confirmed, 3 refused as unsafe, 4 a host does not answer.

            Examples:
              cpctl recover -f cluster.yaml --dry-run
              cpctl recover -f cluster.yaml --backup today.tar.age
            """
        );
        var file = command.AddText("--filename", "FILE", "The file of `cpctl apply`.", "-f");
        var backup = command.AddText(
            "--backup",
            "BUNDLE",
            "The backup to restore unless a disk is newer: a bundle on this machine, or s3://BUCKET/NAME. [default: the newest found]"
        );
        var at = command.AddText(
            "--at",
            "MOMENT",
            "For a restore: the moment of a continuous backup, as for `cpctl restore`. Refused if a disk is newer."
        );
        var identity = command.AddText(
            "--identity",
            "KEYFILE",
            "For a restore: the recovery key. [default: recovery.key beside the file]",
            "-i"
        );
        var pin = command.AddText(
            "--ca-cert-hash",
            "sha256:HEX",
            "For a restore: accept only a bundle of this cluster CA. [default: the CA in the kubeconfig beside the file]"
        );
        var yes = command.AddOption(CommonOptions.Yes());
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what is left and what would be done. Changes nothing."));
        var ssh = new SshOptionSet(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var path = parsed.GetValue(file)
                    ?? throw new CpctlException(
                        ExitCode.BadInput,
                        "recover needs a file or a subcommand",
                        "neither was given",
                        "Run `cpctl recover -f cluster.yaml` on your own machine, or `cpctl recover quorum` on a node."
                    );
                var (console, isDryRun) = (services.Console, parsed.GetValue(dryRun));
                var lines = new MultiHostProgressDisplay(console, services.Time);
                var source = new RestoreSource(
                    parsed.GetValue(backup),
                    parsed.GetValue(at),
                    parsed.GetValue(identity),
                    parsed.GetValue(pin)
                );
                var cluster = await ClusterFile.ReadAsync(path, cancellationToken);
                using var recovery = new ClusterRecovery(cluster, ssh.Of(parsed), source, services.Backups, isDryRun, services.Time, lines);
                var proposal = await lines.ShowAsync(recovery.ProposeAsync(cancellationToken), cancellationToken);
                Write(console.Out, proposal);
                if (isDryRun)
                    return (int)ExitCode.Done;
                if (proposal.Steps.Count > 0 && !parsed.GetValue(yes))
                    ConfirmationPrompt.Ask(console, "recover", "", "recover");
                return ApplyReportText.Write(
                    console,
                    await lines.ShowAsync(recovery.RunAsync(cancellationToken), cancellationToken),
                    isDryRun: false
                );
            }
        );
        return command;
    }

    internal static void Write(TerminalWriter output, RecoveryProposal proposal)
    {
        var table = new TextTable("HOST", "NODE", "FOUND");
        foreach (var (host, name, state) in proposal.Hosts)
            table.Add(host, name, state);
        table.Write(output);
        output.WriteLine();
        foreach (var step in proposal.Steps.DefaultIfEmpty("No step is proposed: etcd has its quorum, and no new host waits to join."))
            output.WriteLine($"{step}");
        if (proposal.Rejected.Count > 0)
        {
            output.WriteLine();
            output.WriteLine("Rejected:");
        }

        foreach (var option in proposal.Rejected)
            output.WriteLine($"  {option}");
        output.WriteLine();
    }
}
