using System.Text.Json.Nodes;
using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Retention;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Deletes the old backups that the retention rules no longer keep, after this node has made or copied one. A failure only wastes space: it
/// is reported in the EtcdBackup and as a notice in the node's status, and does not fail the backup.
/// </summary>
internal sealed partial class NodeBackupPruner(AgentControllerContext context, NodePaths paths, ILogger logger)
{
    private const string Pruning = "deleting old backups";

    /// <summary>The start time of the newest backup for which this agent has applied the retention rules.</summary>
    private DateTimeOffset? _pruned;

    /// <summary>
    /// Sets or clears the notice in this node's status that old backups could not be deleted. Only the node that made the newest backup
    /// shows that notice. A restarted agent recovers the error from that backup's status.
    /// </summary>
    public void UpdateNotice(IEnumerable<EtcdBackup> backups)
    {
        var newest = backups
            .Select(backup => backup.Status)
            .Where(status => status?.File is not null || status?.Copies?.Any(copy => copy.Message is null) == true)
            .MaxBy(status => status!.StartedAt);
        var isOwn = newest?.Node == context.Node.Name;
        if (context.ControlPlane is { Spec.Backup: null } || (!isOwn && newest?.StartedAt > _pruned))
        {
            FailureTracker.Current?.Succeeded(Pruning);
        }
        else if (isOwn && _pruned is null && BackupStatusPatch.WhyNotPruned(newest!) is { } why)
        {
            _pruned = newest!.StartedAt;
            Notice(why);
        }
    }

    /// <summary>Deletes expired backups at each destination that has received the new bundle.</summary>
    /// <param name="deliveries">The bundle's delivery to each destination, starting with spec.backup.destination.</param>
    /// <param name="backups">All EtcdBackups. They describe the bundles at the first destination.</param>
    public async Task ApplyAsync(
        EtcdBackup made,
        BackupSpec spec,
        IReadOnlyList<BundleDelivery> deliveries,
        IEnumerable<EtcdBackup> backups,
        CancellationToken cancellationToken
    )
    {
        _pruned = made.Status!.StartedAt;
        var failures = new List<string>();
        foreach (var delivery in deliveries.Where(one => one.Record is not null))
        {
            try
            {
                await PruneAsync(delivery.Store, delivery.Record!, spec, delivery == deliveries[0] ? backups : [], cancellationToken);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotPruned(logger, delivery.Location, e.Message);
                failures.Add(deliveries.Count > 1 ? $"at {delivery.Location}: {e.Message}" : e.Message);
            }
        }

        if (failures.Count > 0)
        {
            var why = string.Join("; ", failures);
            Notice(why);
            await ReportAsync(made, BackupStatusPatch.NotPruned(why, deliveries[0].Failure), cancellationToken);
        }
        else if (deliveries.Any(one => one.Record is not null))
        {
            FailureTracker.Current?.Succeeded(Pruning);
        }
    }

    /// <summary>Deletes expired backups in a directory that has received a bundle from another node.</summary>
    /// <param name="backups">The verified backups, newest first. Nothing is deleted unless the directory has the newest.</param>
    /// <returns>The file names of the bundles that are gone.</returns>
    public async Task<HashSet<string>> ApplyToCopiesAsync(
        string directory,
        BackupSpec spec,
        IReadOnlyList<EtcdBackup> backups,
        CancellationToken cancellationToken
    )
    {
        // With a continuous backup, mark no EtcdBackup as Pruned: the node that runs the continuous backup may still keep the bundle.
        var described = directory == spec.Destination.Directory && spec.Continuous is null ? backups : [];
        using var store = new BundleStore(new DirectoryDestination(directory));
        try
        {
            return
                (await store.ListAsync(cancellationToken)).FirstOrDefault(one => one.Name == backups[0].Status!.File)?.Record is { } newest
                ? await PruneAsync(store, newest, spec, described, cancellationToken)
                : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotPruned(logger, directory, e.Message);
            FailureTracker.Current?.Notice("deleting old copies of backups", e);
            return [];
        }
    }

    private static void Notice(string why)
    {
        const string Remedy = "Allow listing and deleting at the destination; the next backup tries again.";
        FailureTracker.Current?.Notice(Pruning, new FailingActivityStatus { Error = why, Remedy = Remedy }, TimeSpan.MaxValue);
    }

    /// <param name="backups">The EtcdBackups that become Pruned if their bundles are deleted.</param>
    /// <returns>The file names of the bundles that are gone.</returns>
    private async Task<HashSet<string>> PruneAsync(
        BundleStore store,
        BundleMetadata newest,
        BackupSpec spec,
        IEnumerable<EtcdBackup> backups,
        CancellationToken cancellationToken
    )
    {
        if (SignerSet.TryLoad(paths) is not { } signers)
            return [];
        var outcomes = await NodeBackupRunner.PruneAsync(store, spec, newest, signers, cancellationToken);
        var gone = outcomes[FileDeletionResult.Done].Concat(outcomes[FileDeletionResult.Hidden]).ToHashSet(StringComparer.Ordinal);
        if (gone.Count > 0)
            LogPruned(logger, store.Location, string.Join(", ", gone.Order(StringComparer.Ordinal)));
        if (outcomes[FileDeletionResult.Locked].Count() is > 0 and var locked)
            LogLocked(logger, store.Location, locked);
        if (outcomes.Contains(FileDeletionResult.Hidden))
            LogHidden(logger, store.Location, BackupPruneCommand.HiddenRemedy);
        foreach (var backup in backups)
        {
            if (backup.Status is { Phase: BackupPhases.Succeeded, File: { } file } && gone.Contains(file))
                await ReportAsync(backup, BackupStatusPatch.Phase(BackupPhases.Pruned), cancellationToken);
        }

        return gone;
    }

    private Task<EtcdBackup> ReportAsync(EtcdBackup backup, JsonObject status, CancellationToken cancellationToken) =>
        BackupStatusPatch.WriteAsync(context.Client, backup.Metadata.Name!, status, seen: null, cancellationToken);

    [LoggerMessage(5013, LogLevel.Information, "Retention removed from {Location}: {Files}.")]
    private static partial void LogPruned(ILogger logger, string location, string files);

    [LoggerMessage(5014, LogLevel.Warning, "Retention failed at {Location}: {Why}.")]
    private static partial void LogNotPruned(ILogger logger, string location, string why);

    [LoggerMessage(5031, LogLevel.Information, "Retention leaves {Count} bundles in {Location} until their Object Lock ends.")]
    private static partial void LogLocked(ILogger logger, string location, int count);

    [LoggerMessage(5032, LogLevel.Warning, "Retention freed no space in {Location}, which keeps noncurrent versions. {Remedy}")]
    private static partial void LogHidden(ILogger logger, string location, string remedy);
}
