using System.CommandLine;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal;

namespace Cpctl.Cli.Archive;

internal static class ArchiveCommand
{
    public static Command Create(CliServices services) =>
        new("archive", "List and prune the archive of this node.") { CreateList(services), CreatePrune(services) };

    private static CommandWithLongHelp CreateList(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "list",
            "List the archive of this node.",
            """
            cpctl archives everything that it replaces: etcd data, node identities and the files of a reset. The archive is in
            /var/lib/cpctl/archive. If that is on another file system or mount than /var/lib/etcd, etcd data is in
            /var/lib/etcd/archive instead. `cpctl etcd inspect PATH` reads archived etcd data.
            Exit codes: 0 listed, 1 not root, or the archive is unreadable.

            Examples:
              cpctl archive list
              cpctl archive list -o json | jq '[.items[].bytes] | add'
            """
        );
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(parsed => new ArchiveHandler(services).List(output.Of(parsed)));
        return command;
    }

    private static CommandWithLongHelp CreatePrune(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "prune",
            "Remove old archive entries.",
            """
            Removed entries cannot be restored. The newest entry of each kind always stays. While this node's etcd has no data,
            every entry that may hold etcd data stays as well.

            The agent also prunes the archive, as spec.archives says. It never removes the newest copy of an etcd cluster or epoch
            that the node does not serve, because writes that a restore or recovery discarded may exist only there. Only this
            command removes such copies.
            Exit codes: 0 done, 1 not root, or an entry cannot be removed, 2 invalid rule, 3 another cpctl command is running on
            this node.

            Examples:
              cpctl archive prune --dry-run
              cpctl archive prune --last 1 --older-than 168h
            """
        );
        var last = command.AddValue("--last", "N", "Number of newest entries of each kind to keep, whatever their age.", 3);
        last.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() < 1)
                result.AddError("--last must be 1 or more: the newest entry of each kind is always kept.");
        });
        var age = command.AddValue(
            "--older-than",
            "DURATION",
            "Keep entries that are younger than this, unless the total size is exceeded.",
            "720h"
        );
        age.Validators.Add(result =>
        {
            if (!GoDuration.TryParse(result.GetValueOrDefault<string>(), out var value) || value < TimeSpan.Zero)
                result.AddError("--older-than must be a duration such as 720h.");
        });
        var size = command.AddOption(
            new Option<long>("--max-total-bytes")
            {
                Description = "Remove the oldest entries above this total size, except the newest of each kind.",
                HelpName = "BYTES",
            }
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be removed. Changes nothing."));
        command.SetAction(parsed =>
            new ArchiveHandler(services).Prune(
                new ArchiveRetention(parsed.GetValue(last), GoDuration.Parse(parsed.GetValue(age)!), parsed.GetValue(size)),
                parsed.GetValue(dryRun)
            )
        );
        return command;
    }
}
