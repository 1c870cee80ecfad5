using System.CommandLine.Parsing;
using Cpctl.Api.Contract;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Recovery.ObjectRestore;

namespace Cpctl.Cli.Restore;

/// <summary><c>cpctl restore objects</c>: brings chosen objects back while the cluster runs.</summary>
internal static class RestoreObjectsCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "objects",
            "Restore chosen objects into the running cluster.",
            """
            The command reads the objects from the backup, shows the plan and the differences to existing objects, and asks. Then
            it creates the objects through the API of this node's cluster, together with their namespaces, definitions and retained
            volumes. What else they own or need is named if it is missing. Existing objects stay unless you add --overwrite, and
            nothing is deleted. What a controller makes again is left to it; cpctl's own objects, Nodes and Leases are never
            written. The contents of volumes are not in a backup. Each refused object is listed with the reason.
            Exit codes: 0 done, 1 objects were not restored or the backup is damaged, 2 unreadable, no key given, nothing matches or
            not on a control-plane node, 3 the backup's origin is not trusted or no space, 4 the cluster does not answer, 5 a
            restored object differs from the backup.

            Examples:
              cpctl restore objects --at 14:02 --identity recovery.key --namespace shop --dry-run
              cpctl restore objects /srv/backups --at 14:02 --identity recovery.key --namespace shop --into shop-copy
              cpctl restore objects today.tar.age --identity recovery.key -n shop --kind configmap --name settings --overwrite
            """
        );
        var (past, objects) = (new BackupBrowseOptions(command), new ObjectFilterOptions(command));
        var into = command.AddText("--into", "NAME", "Restore the objects of one --namespace into this namespace instead.");
        var options = new ObjectRestoreOptions(command);

        // Reject options placed before "objects": the parser would give a --dry-run there to the parent command, which ignores it.
        command.Validators.Add(result =>
        {
            if (
                ((CommandResult)result.Parent!).Children.Any(one =>
                    one is OptionResult { Implicit: false } or ArgumentResult { Tokens.Count: > 0 }
                )
            )
            {
                result.AddError("Write the location and every option after `cpctl restore objects`.");
            }
        });
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var source = await past.SourceAsync(services, parsed, cancellationToken);
                var arguments = options.Arguments(parsed, source, objects.Selection(parsed)) with
                {
                    Into = parsed.GetValue(into),
                    ShowSecrets = objects.ShowsSecrets(parsed),
                };
                var dialog = new ConsoleDialog(services, "restore objects");
                await new ObjectRestoreRunner(
                    past.Cluster(services, parsed),
                    BackupBrowseOptions.Live(services),
                    dialog,
                    services.Console.Out,
                    services.Time
                ).RunAsync(arguments, cancellationToken);
                return (int)ExitCode.Done;
            }
        );
        return command;
    }
}
