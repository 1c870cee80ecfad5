using System.CommandLine;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;

namespace Cpctl.Cli.Backup;

/// <summary>The subcommands of <c>cpctl backup</c> that pause and resume the schedule.</summary>
internal static class BackupScheduleCommands
{
    public static Command CreatePause(CliServices services) =>
        Create(
            services,
            "pause",
            "Pause scheduled backups and drills.",
            paused: true,
            """
            Running backups finish, and EtcdBackup objects that you create are still carried out. The command sets
            an annotation of the ControlPlane object; meanwhile, the condition BackupCurrent is False.
            Exit codes: 0 paused, 2 no backups are configured, 4 the API server does not answer.

            Examples:
              cpctl backup pause
            """
        );

    public static Command CreateResume(CliServices services) =>
        Create(
            services,
            "resume",
            "Resume scheduled backups and drills, for example after a restore.",
            paused: false,
            """
            A cluster that was restored on other machines starts with paused backups, because the original cluster may still run
            and write to the same destination. If it does, first give this cluster its own destination (spec.backup.destination).
            Exit codes: 0 resumed, 2 no backups are configured, 4 the API server does not answer.

            Examples:
              cpctl backup resume --dry-run
              cpctl backup resume
            """
        );

    private static CommandWithLongHelp Create(CliServices services, string name, string description, bool paused, string details)
    {
        var command = new CommandWithLongHelp(name, description, details);
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would change and where backups are written. Changes nothing."));
        command.SetApiAction(services, (parsed, api, cancellationToken) =>
            new BackupPauseHandler(api, services.Console).SetAsync(paused, parsed.GetValue(dryRun), cancellationToken)
        );
        return command;
    }
}
