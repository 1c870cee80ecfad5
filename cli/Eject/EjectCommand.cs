using System.CommandLine;
using Cpctl.Adoption.Eject;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Eject;

internal static class EjectCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "eject",
            "Hand the cluster to kubeadm, with its present settings and keys and without downtime.",
            """
            It runs on one control-plane node. Every node needs the packages kubeadm and kubelet of the cluster's minor
            version. The command makes a backup, then gives each node the files that its own kubeadm generates. Afterwards
            `kubeadm upgrade`, `kubeadm certs renew` and `kubeadm join` work. If the command is interrupted, run it again.
            Exit codes: 0 ejected, 1 a node failed, 2 bad input, 3 refused.

            Examples:
              cpctl eject --dry-run
              cpctl eject --yes
            """
        );
        var yes = command.AddOption(CommonOptions.Yes());
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Show what kubeadm can't express, and the configuration that it would get. Changes nothing.")
        );
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var ejection = new ClusterEjection(services.Backups, new ConsoleDialog(services, "eject"));
                await services.Console.Out.WriteAsync(
                    await ejection.RunAsync(parsed.GetValue(yes), parsed.GetValue(dryRun), cancellationToken)
                );
            }
        );
        return command;
    }
}
