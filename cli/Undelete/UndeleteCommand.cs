using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Backup;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Restore;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.Handover;
using Cpctl.Recovery.ObjectRestore;

namespace Cpctl.Cli.Undelete;

/// <summary><c>cpctl undelete</c>: restores a deleted object and everything deleted along with it, or lists recent deletions.</summary>
internal static class UndeleteCommand
{
    private const string Usage = "Write KIND NAME or KIND/NAME, such as `cpctl undelete namespace shop`.";

    public static CommandWithLongHelp Create(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "undelete",
            "Bring back a deleted object with all that went with it, or list deletions.",
            """
            The command finds the object's newest deletion in the backup, takes the moment before it began, shows the plan, and
            asks. It restores a namespace with its contents, a definition with its resources, and an owner with what it owned.
            If the continuous backup does not have the deletion, the newest bundle that has the object is used.
            Without a name, the command lists deletions by cause. Routine ones, such as a rollout's pods, are listed only by kind.
            Exit codes: 0 done, 1 objects were refused or the backup is damaged, 2 no key given, or no single deleted object
            matches, 3 the deletion has not ended or the backup is not trusted, 4 the cluster does not answer, 5 restored objects
            differ from the backup.

            Examples:
              cpctl undelete -i recovery.key
              cpctl undelete namespace shop -i recovery.key
              cpctl undelete deployment/web -n shop -i recovery.key --dry-run
            """
        );
        var kind = command.AddOptionalArgument<string?>("kind", "Kind of the object, named as for kubectl, or KIND/NAME.");
        var name = command.AddOptionalArgument<string?>("name", "Name of the object.");
        var ns = command.AddText("--namespace", "NAME", "Namespace of the object. [default: any]", "-n");
        var since = command.AddText("--since", "MOMENT", $"How far back to look. [default: all; {FileKeyRequest.Recent} for the list]");
        var (past, options) = (new BackupBrowseOptions(command, findsMoment: true), new ObjectRestoreOptions(command));
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                string[] words = [.. parsed.GetValue(kind)?.Split('/') ?? [], .. parsed.GetValue(name)?.Split('/') ?? []];
                if (words.Length > 2 || words.Append(parsed.GetValue(ns)).Any(word => word?.Trim() is ""))
                    throw new CpctlException(ExitCode.BadInput, "no single object is named", "a word is empty or extra", Usage);

                var finder = new DeletionFinder(
                    BackupBrowseOptions.Access(services),
                    await past.SourceAsync(services, parsed, cancellationToken),
                    parsed.GetValue(since) ?? (words.Length < 2 ? FileKeyRequest.Recent : null),
                    text => services.Console.Error.WriteLine(EscapedText.OfLine(text))
                );
                var (scope, format) = (parsed.GetValue(ns), output.Of(parsed));
                if (words.Length < 2)
                    return Print(services, await finder.ListAsync(words.FirstOrDefault(), scope, cancellationToken), format);
                if (await finder.FindAsync(words[0], words[1], scope, cancellationToken) is not { } found)
                    return FileKeyRequest.NeedsOlderKeys;

                await new ObjectRestoreRunner(
                    past.Cluster(services, parsed),
                    BackupBrowseOptions.Live(services),
                    new ConsoleDialog(services, "undelete"),
                    services.Console.Out,
                    services.Time
                ).RunAsync(options.Arguments(parsed, found.Source, found.Selection) with { Deletion = found.Text }, cancellationToken);
                return (int)ExitCode.Done;
            }
        );
        return command;
    }

    private static int Print(CliServices services, IReadOnlyList<DeletionSummary> deletions, OutputFormat format)
    {
        var table = new TextTable("TIME", "DELETED", "TOOK ALONG", "NOTE");
        foreach (var one in deletions)
        {
            var note =
                one.ExistsAgain ? "exists again"
                : one.Cause is { } cause ? $"with {cause}"
                : null;
            table.Add(Rfc3339.Seconds(one.Time), one.Name.ToString(), one.Extent, note);
        }

        if (format != OutputFormat.Table)
            ResultWriter.Write(services.Console.Out, format, new JsonObject { ["items"] = new JsonArray([.. deletions.Select(Json)]) });
        else if (deletions.Count == 0)
            services.Console.Error.WriteLine("no stored deletion matches; --since searches further back");
        else
            table.Write(services.Console.Out);
        if (format == OutputFormat.Table && deletions.Count > 0)
            services.Console.Error.WriteLine($"To restore one, name it as in `{deletions[^1].Command}`.");
        return (int)ExitCode.Done;
    }

    private static JsonObject Json(DeletionSummary one) =>
        new()
        {
            ["time"] = Rfc3339.Milliseconds(one.Time),
            ["kind"] = one.Name.Kind,
            ["namespace"] = one.Name.Namespace,
            ["name"] = one.Name.Name,
            ["cause"] = one.Cause?.ToString(),
            ["tookAlong"] = new JsonObject(one.TookAlong.Select(count => KeyValuePair.Create(count.Key, (JsonNode?)count.Value))),
            ["existsAgain"] = one.ExistsAgain,
            ["command"] = one.Command,
        };
}
