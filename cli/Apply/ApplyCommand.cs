using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;

namespace Cpctl.Cli.Apply;

internal static class ApplyCommand
{
    public static Command Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "apply",
            "Create or change a cluster from one file, over ssh. Run on your own machine.",
            """
            The command installs containerd, the kubelet and cpctl on the file's hosts, checks them all, creates the cluster on the
            first, joins the others side by side and verifies the result. Beside the file it leaves a kubeconfig, the newest
            backup, and for a file without spec.backup a recovery key. A later run brings versions, kubelets, images, settings,
            roles and the endpoint in line with the file, joins new hosts, replaces wiped ones, and follows the rollout to its end.
            A host that fails does not stop the others; run the same command again to continue.

            A host needs systemd, sshd, and root or sudo without a password. The hosts are a second document in the file:
              apiVersion: cpctl.dev/v1beta1
              kind: Hosts
              spec: {user: admin, hosts: [{address: 10.0.0.1, role: control-plane}, {address: 10.0.0.2, role: worker}]}

            Exit codes: 0 done, 1 failed, 2 invalid file or usage, 3 refused as unsafe, 4 a host or the cluster does not answer.

            Examples:
              cpctl apply -f cluster.yaml --dry-run
              cpctl apply -f cluster.yaml --accept-new-host-keys
              cpctl apply -f cluster.yaml --prune
            """
        );
        var file = command.AddRequired("--filename", "FILE", "File with the ControlPlane, the Hosts and any NodePools.", "-f");
        var prune = command.AddFlag("--prune", "Remove the nodes that the file does not list.");
        var noWait = command.AddFlag("--no-wait", "Do not follow the rollout of settings and versions.");
        var limit = command.AddOption(DurationOption.Create("--timeout", "Stop following the rollout after this time. [default: 1h]"));
        var dryRun = command.AddOption(
            CommonOptions.DryRun("Ask the hosts and the cluster, and show what would be done. Changes nothing.")
        );
        var ssh = new SshOptionSet(command);
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var lines = new MultiHostProgressDisplay(services.Console, services.Time);
                var cluster = await ClusterFile.ReadAsync(parsed.GetRequiredValue(file), cancellationToken);
                var apply = new ClusterApply(cluster, ssh.Of(parsed), services.Time, lines)
                {
                    IsDryRun = parsed.GetValue(dryRun),
                    Prunes = parsed.GetValue(prune),
                    RolloutLimit = parsed.GetValue(noWait) ? null : parsed.GetValue(limit) ?? TimeSpan.FromHours(1),
                };
                return ApplyReportText.Write(
                    services.Console,
                    await lines.ShowAsync(apply.RunAsync(cancellationToken), cancellationToken),
                    apply.IsDryRun
                );
            }
        );
        return command;
    }
}
