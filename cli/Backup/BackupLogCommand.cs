using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup log</c>: lists the changes in a continuous backup.</summary>
internal static class BackupLogCommand
{
    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "log",
            "List which object was created, changed or deleted when. Needs no cluster.",
            """
            The command reads the segments of a continuous backup, oldest first, and verifies their signatures with the bundle
            before them. To see the cluster as it was before a change, pass its REVISION minus one as --at to `cpctl backup
            open`, `cpctl restore objects` or `cpctl restore`. A deletion begins at its line `deleting`, if it has one.

            Changes of Leases, of the ControlPlane and of ControlPlaneNodes are mostly heartbeats, and are listed only with --kind.

            Exit codes: 0 listed, 1 a bundle or a segment is damaged, 2 there are no segments, no key was given or a kind is
            unknown, 4 the store does not answer.

            Examples:
              cpctl backup log /srv/backups --identity recovery.key --namespace shop --since "1h ago"
              cpctl backup log s3://backups/blue -i recovery.key --kind secret --name tls -o json
            """
        );
        var location = command.AddArgument(PointInTimeOptions.Location());
        var identity = command.AddOption(PointInTimeOptions.Identity());
        var since = command.AddText("--since", "MOMENT", "First moment to list: a time, as for --until, or a revision.");
        var until = command.AddText("--until", "MOMENT", "Last moment to list: a time (14:02, 10m, RFC 3339) or an etcd revision.");
        var namespaces = command.AddList("--namespace", "NAME", "Only this namespace and the objects in it. Repeatable.", "-n");
        var types = command.AddList("--kind", "KIND", "Only this kind, such as deployments or widgets.example.com. Repeatable.");
        var names = command.AddList("--name", "NAME", "Only objects with this name. Repeatable.");
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var (given, at, progress) = (parsed.GetValue(location), parsed.GetValue(until), services.Console.Error);
                var place = await BackupLocation.OrDefaultAsync(services.Backups, given, at, isBundle: false, progress, cancellationToken);
                return await new BackupLogHandler(services).RunAsync(
                    new BackupSource(place, at, parsed.GetValue(identity) ?? []),
                    parsed.GetValue(since),
                    new ChangeFilter(parsed.GetValue(namespaces) ?? [], parsed.GetValue(types) ?? [], parsed.GetValue(names) ?? []),
                    output.Of(parsed),
                    cancellationToken
                );
            }
        );
        return command;
    }
}
