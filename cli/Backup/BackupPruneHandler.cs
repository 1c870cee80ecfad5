using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Retention;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup prune</c>: removes the backup files that no retention rule keeps.</summary>
internal sealed class BackupPruneHandler(CliServices services)
{
    /// <param name="place">The directory or bucket; null for the destination in spec.backup. A directory means one on this node.</param>
    /// <param name="rules">The retention rules; null for those in spec.backup.</param>
    public async Task<int> RunAsync(
        string? place,
        BackupRetention? rules,
        TimeSpan? keepFor,
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var pruning = new BackupPruneCommand(services.Backups, (name, outcome) => ReportAsync(name, outcome, dryRun));
        var (gone, all, segments, location) = await pruning.RunAsync(place, rules, keepFor, dryRun, cancellationToken);
        var also = segments == 0 ? "" : $" and {segments} segments";
        await services.Console.Error.WriteLineAsync(
            $"{gone} of {all} bundles{also} in {location} {(dryRun ? "would be removed" : "removed")}"
        );
        return (int)ExitCode.Done;
    }

    private async Task ReportAsync(string name, FileDeletionResult outcome, bool dryRun)
    {
        var notes = services.Console.Error;
        if (outcome == FileDeletionResult.Locked)
            await notes.WriteLineAsync($"note: {name} stays until its Object Lock ends; the next prune after that removes it.");
        else
            await services.Console.Out.WriteLineAsync($"{(dryRun ? "would remove" : "removed")} {name}");
        if (outcome == FileDeletionResult.Hidden)
            await notes.WriteLineAsync($"warning: the bucket keeps {name} as a noncurrent version. {BackupPruneCommand.HiddenRemedy}");
    }
}
