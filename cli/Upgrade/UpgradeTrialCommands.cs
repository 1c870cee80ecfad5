using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Upgrade;

/// <summary>The commands that commit or undo an upgrade trial, in which a new minor version emulates the previous one.</summary>
internal static class UpgradeTrialCommands
{
    public static CommandWithLongHelp Commit(CliServices services) =>
        Create(
            services,
            UpgradeTrialAnnotation.Commit,
            "End the trial of a minor version, and keep that version.",
            """
            The control plane stops emulating the previous minor version, and etcd, kubelets and add-ons follow. Afterwards only a
            restore in place goes back.
            """
        );

    public static CommandWithLongHelp Undo(CliServices services) =>
        Create(
            services,
            UpgradeTrialAnnotation.Undo,
            "End the trial of a minor version, and return to the previous version.",
            "The control plane returns node by node and keeps every write. This works at any time before the commit."
        );

    private static CommandWithLongHelp Create(CliServices services, string action, string description, string help)
    {
        var command = new CommandWithLongHelp(action, description, help);
        var noWait = command.AddOption(CommonOptions.NoWait());
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what the cluster would run. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new UpgradeCommitUndoHandler(api, services.Console, services.Time).RunAsync(
                action,
                parsed.GetValue(dryRun),
                !parsed.GetValue(noWait),
                cancellationToken
            )
        );
        return command;
    }
}
