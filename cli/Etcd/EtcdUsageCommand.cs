using Cpctl.Cli.Backup;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Inspection;

namespace Cpctl.Cli.Etcd;

internal static class EtcdUsageCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "usage",
            "Show what fills the database, who writes it, and when it reaches the quota.",
            """
            The command reads a backup, or a member's database. Another machine's, or a small one, is copied to /var/tmp or $TMPDIR.
            It also works on kubeadm's clusters, and prints no value. The writer is an object's newest field manager, or an Event's
            reporting component. OLD MB are replaced and deleted revisions, which a compaction frees. Growth is measured since the last
            compaction. Tables have ten rows; JSON has every resource, namespace and writer.

            Examples:
              cpctl etcd usage
              cpctl etcd usage today.tar.age --identity recovery.key
              cpctl etcd usage -o json | jq .top
            """
        );
        var file = command.AddOptionalArgument<string?>("backup", "Bundle or etcd snapshot. [default: the running cluster]");
        var identity = command.AddOption(PointInTimeOptions.Identity());
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var usage = parsed.GetValue(file) is { } backup
                    ? await EtcdUsageReader.OfBackupAsync(services.Backups, backup, parsed.GetValue(identity) ?? [], cancellationToken)
                    : await EtcdUsageReader.OfClusterAsync(services, why => services.Console.Error.WriteLine($"{why}"), cancellationToken);
                services.Console.WriteResult(output.Of(parsed), usage, EtcdUsageFormatter.Write, ResultJson.Default.EtcdUsage);
            }
        );
        return command;
    }
}
