using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Upgrade;

internal static class UpgradeCommand
{
    public static Command Create(CliServices services) =>
        new("upgrade", "Check an upgrade before you start it, and end its trial.")
        {
            CreatePlan(services),
            UpgradeRehearsalCommands.Rehearse(services),
            UpgradeRehearsalCommands.Approve(services),
            UpgradeTrialCommands.Commit(services),
            UpgradeTrialCommands.Undo(services),
        };

    private static CommandWithLongHelp CreatePlan(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "plan",
            "Show what an upgrade changes, what prevents it, and which clients it affects.",
            """
            The plan lists the current and the target version of each component, the nodes that already have the images, kubelets
            that do not support the target version, removed APIs and the clients that still use them, and known defects of the
            etcd release. The command changes nothing: to upgrade, set the versions in the ControlPlane object.
            Exit codes: 0 possible, 3 refused (the operator refuses the same versions), 4 the cluster does not answer.

            Examples:
              cpctl upgrade plan --version v1.36.2
              cpctl upgrade plan --etcd 3.6.11-0 -o json | jq -r '.findings[].text'
              kubectl patch controlplane cluster --type merge -p '{"spec":{"etcd":{"version":"3.6.11-0"}}}'
            """
        );
        var version = command.AddText("--version", "vX.Y.Z", "Target version of Kubernetes. [default: spec.version]");
        var etcd = command.AddText("--etcd", "X.Y.Z", "Target version of etcd. [default: spec.etcd.version]");
        var output = command.AddOption(CommonOptions.Output());
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        command.SetAction(
            (parsed, cancellationToken) =>
                new UpgradePlanHandler(services, kubeconfig.Of(parsed)).RunAsync(
                    parsed.GetValue(version),
                    parsed.GetValue(etcd),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }
}
