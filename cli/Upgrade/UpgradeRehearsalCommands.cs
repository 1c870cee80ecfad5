using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Upgrade;

/// <summary>The commands that rehearse an upgrade on a copy of the cluster's data, and that approve it despite the result.</summary>
internal static class UpgradeRehearsalCommands
{
    public static CommandWithLongHelp Rehearse(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "rehearse",
            "Try a version of Kubernetes on a copy of the cluster's data.",
            """
            A control-plane node runs the present and the new API server and controller manager on two isolated copies, and reports
            the differences. An image in spec.images gets the version as its tag. The command also works in a cluster of kubeadm.
            It changes only status.upgrade.rehearsal: for a day, an upgrade to this version with the same settings goes by that result.
            Exit codes: 0 no harm, 1 harm or failure, 3 the version is refused or the node has no room.

            Example:
              cpctl upgrade rehearse --version v1.36.2
            """
        );
        var version = command.AddRequired("--version", "vX.Y.Z", "Target version of Kubernetes.");
        var output = command.AddOption(CommonOptions.Output());
        var dryRun = command.AddOption(CommonOptions.DryRun("Check the version and show which node would rehearse it. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
                new UpgradeRehearseHandler(services) { IsDryRun = parsed.GetValue(dryRun) }.RunAsync(
                    parsed.GetRequiredValue(version),
                    output.Of(parsed),
                    cancellationToken
                )
        );
        return command;
    }

    public static CommandWithLongHelp Approve(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "approve",
            "Let an upgrade go on that its rehearsal holds.",
            "The approval overrules a rehearsal that found harm or could not be done. It applies to one version with its present settings."
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which upgrade would be approved. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            UpgradeApproveHandler.RunAsync(api, services.Console.Out, parsed.GetValue(dryRun), cancellationToken)
        );
        return command;
    }
}
