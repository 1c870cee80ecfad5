using System.CommandLine;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Help;
using Cpctl.Cli.Options;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Cli.Backup;

/// <summary>The subcommands of <c>cpctl backup</c> that list, prune and copy stored backup files.</summary>
internal static class BackupStoreCommands
{
    public static CommandWithLongHelp CreateList(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "list",
            "List backups.",
            """
            Without a place, the command lists the cluster's EtcdBackup objects. With a place, it reads the records beside the
            bundles, which needs neither a key nor a cluster. VERIFIED means that the bundle was read back from its destination
            and is intact. If the place has segments of a continuous backup, a second table shows the spans in which any moment
            can be restored.
            The bucket that spec.backup.destination names is reached with the settings there. For any other bucket, cpctl finds
            endpoint, region and credentials as the AWS SDK does: in AWS_* variables, a profile, or the machine's role.
            Exit codes: 0 listed, 2 the place is unreadable, 4 the API server or the store does not answer.

            Examples:
              cpctl backup list
              cpctl backup list /srv/backups -o json | jq -r '.items[0].file'
              cpctl backup list s3://backups/blue
            """
        );
        var place = command.AddOptionalArgument<string?>(
            "place",
            "Directory with bundles, or s3://BUCKET[/PREFIX]. [default: the cluster's EtcdBackup objects]"
        );
        var kubeconfig = command.AddOption(CommonOptions.Kubeconfig());
        var output = command.AddOption(CommonOptions.Output());
        command.SetAction(
            (parsed, cancellationToken) =>
                parsed.GetValue(place) is { } where
                    ? new BackupListHandler(services).PlaceAsync(where, kubeconfig.Of(parsed), output.Of(parsed), cancellationToken)
                    : new BackupListHandler(services).ObjectsAsync(kubeconfig.Of(parsed), output.Of(parsed), cancellationToken)
        );
        return command;
    }

    public static CommandWithLongHelp CreatePrune(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "prune",
            "Remove bundles that no retention rule keeps.",
            """
            A bundle stays if at least one rule keeps it. The rules on the command line replace those in spec.backup.retention.
            The newest verified bundle of each cluster always stays. The operator applies spec.backup.retention after each
            scheduled backup. In a versioned bucket, all versions of a bundle are deleted. A bundle under Object Lock stays.

            The bundles and segments that spec.backup.continuous.keepFor needs stay too. With rules on the command line, all
            segments stay, with the bundles that they begin at, unless you add --keep-for.
            The bucket that spec.backup.destination names is reached with the settings there. For any other bucket, cpctl finds
            endpoint, region and credentials as the AWS SDK does: in AWS_* variables, a profile, or the machine's role.
            Exit codes: 0 done, 2 the place is unreadable or no rule is given, 4 the API server or the store does not answer.

            Examples:
              cpctl backup prune --dry-run
              cpctl backup prune /mnt/copies --daily 30 --weekly 52
            """
        );
        var place = command.AddOptionalArgument<string?>(
            "place",
            "Directory with bundles, or s3://BUCKET[/PREFIX]. [default: spec.backup.destination]"
        );
        var last = command.AddOption(Count("--last", "Number of newest bundles to keep."));
        var hourly = command.AddOption(Count("--hourly", "Number of hours for which to keep the newest bundle."));
        var daily = command.AddOption(Count("--daily", "Number of days for which to keep the newest bundle."));
        var weekly = command.AddOption(Count("--weekly", "Number of weeks for which to keep the newest bundle."));
        var size = command.AddOption(
            new Option<long?>("--max-total-bytes") { Description = "Remove the oldest bundles above this total size.", HelpName = "BYTES" }
        );
        var keepFor = command.AddOption(
            new Option<TimeSpan?>("--keep-for")
            {
                Description = "How far back every moment of a continuous backup stays restorable, such as 24h.",
                HelpName = "DURATION",
                CustomParser = result =>
                {
                    if (GoDuration.TryParse(result.Tokens[0].Value, out var window))
                        return window;

                    result.AddError("--keep-for must be a duration such as 90m or 24h.");
                    return null;
                },
            }
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show which bundles would be removed. Changes nothing."));
        command.SetAction(
            (parsed, cancellationToken) =>
            {
                int?[] counts = [parsed.GetValue(last), parsed.GetValue(hourly), parsed.GetValue(daily), parsed.GetValue(weekly)];
                var rules =
                    counts.All(count => count is null) && parsed.GetValue(size) is null
                        ? null
                        : new BackupRetention
                        {
                            Last = counts[0] ?? 0,
                            Hourly = counts[1] ?? 0,
                            Daily = counts[2] ?? 0,
                            Weekly = counts[3] ?? 0,
                            MaxTotalBytes = parsed.GetValue(size) ?? 0,
                        };
                return new BackupPruneHandler(services).RunAsync(
                    parsed.GetValue(place),
                    rules,
                    parsed.GetValue(keepFor),
                    parsed.GetValue(dryRun),
                    cancellationToken
                );
            }
        );
        return command;
    }

    public static CommandWithLongHelp CreateCopy(CliServices services)
    {
        var command = new CommandWithLongHelp(
            "copy",
            "Copy a bundle and verify the copy.",
            """
            The command also copies the bundle's record, so that the copy can be listed, pruned and copied again. It needs no key:
            it compares the copy with the SHA-256 in the record, and removes an incomplete copy.
            The bucket that spec.backup.destination names is reached with the settings there. For any other bucket, cpctl finds
            endpoint, region and credentials as the AWS SDK does: in AWS_* variables, a profile, or the machine's role.
            Exit codes: 0 copied and verified, 2 unreadable, not writable or incomplete, 3 the copy exists already, 4 the store
            does not answer.

            Examples:
              cpctl backup copy /srv/backups/cpctl-20261123T070000Z-cp2.tar.age /mnt/copies
              cpctl backup copy s3://backups/blue/cpctl-20261123T070000Z-cp2.tar.age /root
            """
        );
        var file = command.AddArgument<string>("file", "Bundle with its record beside it; also s3://BUCKET/NAME.");
        var place = command.AddArgument<string>(
            "place",
            "Destination: a directory, created if it does not exist, or s3://BUCKET[/PREFIX]."
        );
        var dryRun = command.AddOption(CommonOptions.DryRun("Show what would be copied. Changes nothing."));
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var (from, to, isDryRun) = (parsed.GetValue(file)!, parsed.GetValue(place)!, parsed.GetValue(dryRun));
                var (name, location) = await new BundleCopyCommand(services.Backups).RunAsync(from, to, isDryRun, cancellationToken);
                await services.Console.Out.WriteLineAsync(
                    $"{name} {(isDryRun ? "would be copied" : "copied")} to {location}{(isDryRun ? "" : ", read back and verified")}"
                );
            }
        );
        return command;
    }

    private static Option<int?> Count(string name, string what)
    {
        var option = new Option<int?>(name) { Description = what, HelpName = "N" };
        option.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int?>() < 0)
                result.AddError($"{name} must be 0 or more.");
        });
        return option;
    }
}
