using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup prune</c>.</summary>
internal sealed class PruneHandler(CliServices services)
{
    /// <param name="place">Null for the one that spec.backup names; a directory of it is this node's.</param>
    /// <param name="rules">Null for those of spec.backup.</param>
    /// <param name="dryRun">Only says what would go.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<int> RunAsync(string? place, BackupRetention? rules, bool dryRun, CancellationToken cancellationToken)
    {
        var pruning = new BundlePruning(services.Backups, name =>
            services.Console.Out.WriteLineAsync($"{(dryRun ? "would remove" : "removed")} {name}")
        );
        var (gone, all, location) = await pruning.RunAsync(place, rules, dryRun, cancellationToken);
        await services.Console.Error.WriteLineAsync($"{gone} of {all} bundles in {location} {(dryRun ? "would be removed" : "removed")}");
        return (int)ExitCode.Done;
    }
}
