using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Workstation.Runner;

namespace Cpctl.Cli.Backup;

/// <summary>The commands that show a backup's objects: <c>cpctl backup open</c> and <c>cpctl backup diff</c>.</summary>
internal static class BackupBrowseCommands
{
    private static readonly TimeSpan UsuallyOpen = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan LongestOpen = TimeSpan.FromHours(24);

    public static CommandWithLongHelp CreateOpen(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "open",
            "Serve a backup read-only, for kubectl, helm and other tools.",
            """
            The command starts an etcd and an API server with the backup's data on a control-plane node, and prints the line that
            points KUBECONFIG at them, through a loopback port of this machine. It keeps running, so use the tools in another shell.
            It ends when the time is up, on Ctrl-C, or when its terminal closes, and removes the servers and the data. The running
            cluster is not touched.
            Exit codes: 0 closed, 1 the backup is damaged, 2 unreadable, no key given or not on a control-plane node, 3 the backup's
            origin is not trusted, no space, or another backup is open.

            Examples:
              cpctl backup open /srv/backups --at '10m ago' --identity recovery.key
              cpctl backup open today.tar.age --identity recovery.key --ttl 2h
            """
        );
        var past = new BackupBrowseOptions(command);
        var duration = command.AddOption(DurationOption.Create("--ttl", "How long the backup stays open, at most 24h. [default: 30m]"));
        command.SetAction(
            async (parsed, cancellationToken) =>
                await OpenAsync(
                    services,
                    past.Cluster(services, parsed),
                    await past.SourceAsync(services, parsed, cancellationToken),
                    parsed.GetValue(duration) ?? UsuallyOpen,
                    cancellationToken
                )
        );
        return command;
    }

    public static CommandWithLongHelp CreateDiff(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "diff",
            "Show how objects differ between a backup and the cluster, or between two moments.",
            """
            The command compares the moment that LOCATION and --at name with the running cluster of this node. With a second
            location or with --to, it compares with that moment instead. Status, resource versions and field managers are not
            compared. The values and annotations of Secrets are hidden unless you add --show-secrets.
            Exit codes: 0 compared, with or without differences, 1 the backup is damaged or a kind can't be read, 2 unreadable, no
            key given or not on a control-plane node, 3 the backup's origin is not trusted or no space, 4 the cluster does not answer.

            Examples:
              cpctl backup diff /srv/backups --at 14:02 --identity recovery.key --namespace shop
              cpctl backup diff /srv/backups --at 14:02 --to 14:05 --identity recovery.key --summary
              cpctl backup diff monday.tar.age tuesday.tar.age --identity recovery.key --kind clusterroles
            """
        );
        var (past, objects) = (new BackupBrowseOptions(command), new ObjectFilterOptions(command));
        var other = command.AddOptionalArgument<string?>(
            "other",
            "Second backup. [default: the running cluster; with --to, the first location]"
        );
        var to = command.AddText("--to", "MOMENT", "Moment to compare with, written as for --at.");
        var summary = command.AddFlag("--summary", "List the objects that differ, without their diffs.");
        var hides = command.AddFlag("--hide-explained", "Hide what every restore changes, such as uids and the pods of controllers.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var first = await past.SourceAsync(services, parsed, cancellationToken);
                var second = first with { Location = parsed.GetValue(other) ?? first.Location, At = parsed.GetValue(to) };
                var comparison = await BackupDiff.ReadAsync(
                    past.Cluster(services, parsed),
                    (parsed.GetValue(other) ?? second.At) is null ? [first] : [first, second],
                    BackupBrowseOptions.Live(services),
                    objects.Selection(parsed),
                    objects.ShowsSecrets(parsed),
                    parsed.GetValue(hides),
                    cancellationToken
                );
                return Write(services.Console, comparison, output.Of(parsed), parsed.GetValue(summary));
            }
        );
        return command;
    }

    private static async Task<int> OpenAsync(
        CliServices services,
        BackupApiServer past,
        BackupSource source,
        TimeSpan duration,
        CancellationToken cancellationToken
    )
    {
        if (duration > LongestOpen)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "--ttl is too long",
                "an open backup keeps its keys on this node's disk",
                "Use at most 24h."
            );
        }

        // Stop the backup's temporary etcd and API server if the SSH connection is lost.
        using var closing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            closing.Cancel();
        });
        await past.OpenAsync(
            source,
            duration,
            (moment, kubeconfig) =>
            {
                services.Console.Error.WriteLine($"serving {moment}");
                services.Console.Error.WriteLine(
                    $"read-only, until {ReadableTime.Seconds(services.Time.GetUtcNow() + duration)} or Ctrl-C. In another shell:"
                );
                var line = services.IsRemote ? BackupTunnel.Announcement(kubeconfig) : $"export KUBECONFIG={kubeconfig}";
                services.Console.Out.WriteLine(line);
            },
            closing.Token
        );
        return (int)ExitCode.Done;
    }

    private static int Write(CliConsole console, BackupDiff comparison, OutputFormat format, bool isSummary)
    {
        if (comparison.Unmatched is { } unmatched)
            console.Error.WriteLine($"note: {unmatched}");
        if (format == OutputFormat.Table)
        {
            console.Error.WriteLine($"from {comparison.From}\nto   {comparison.To}");
            foreach (var change in comparison.Changes)
                console.Out.Write(isSummary ? TerminalLine.Of($"{change.Change} {change.Name}\n") : change.Diff);
            console.Error.WriteLine($"objects that differ: {comparison.Changes.Count}");
        }
        else
        {
            var changes = comparison.Changes.Select(change => new JsonObject
            {
                ["kind"] = change.Name.Kind,
                ["namespace"] = change.Name.Namespace,
                ["name"] = change.Name.Name,
                ["change"] = change.Change,
                ["diff"] = isSummary ? null : change.Diff,
            });
            ResultWriter.Write(
                console.Out,
                format,
                new JsonObject
                {
                    ["from"] = comparison.From,
                    ["to"] = comparison.To,
                    ["objects"] = new JsonArray([.. changes]),
                }
            );
        }

        return comparison.Unreadable.Count == 0
            ? (int)ExitCode.Done
            : throw new CpctlException(
                ExitCode.Failed,
                "not every kind was compared",
                NameList.Of(comparison.Unreadable, "; "),
                "If a conversion webhook or a KMS plugin does not answer, start it. Or choose other kinds with --kind."
            );
    }
}
