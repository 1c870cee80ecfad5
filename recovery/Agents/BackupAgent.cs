using System.Text.Json.Nodes;
using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Etcd.Client;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Retention;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Runs the backups that the operator assigns to this node. A backup interrupted by an agent restart is cleaned up and started again.
/// </summary>
public sealed partial class BackupAgent : KeyedController<string>
{
    private const string Pruning = "deleting old backups";

    /// <summary>
    /// The options of the watch on EtcdBackups. A failed watch is retried soon, because listing is cheap and the operator waits for this
    /// agent to start its backups.
    /// </summary>
    private static readonly InformerOptions Watch = new() { MaxBackoff = TimeSpan.FromSeconds(10) };

    /// <summary>
    /// The retry interval while the backup directory is not mounted in the agent's pod. After the destination changes, a rollout replaces
    /// the pod with one that mounts it.
    /// </summary>
    private static readonly TimeSpan MountPollInterval = TimeSpan.FromSeconds(5);

    private readonly AgentDutyContext _context;
    private readonly Func<string, bool> _reaches;
    private readonly NodePaths _paths;
    private readonly TimeProvider _time;
    private readonly string _version;
    private readonly BundleDrill _drill;
    private readonly ILogger _logger;
    private readonly Informer<EtcdBackup> _backups;

    /// <summary>The start of the last backup after which this agent applied the retention.</summary>
    private DateTimeOffset? _pruned;

    /// <param name="reaches">Whether writes to a directory reach the host's file system.</param>
    /// <param name="version">The cpctl version, recorded in bundle manifests.</param>
    /// <param name="cri">The node's container runtime. The caller keeps ownership.</param>
    /// <param name="continuous">Its segments let a drill restore a moment after the bundle.</param>
    public BackupAgent(
        AgentDutyContext context,
        Func<string, bool> reaches,
        NodePaths paths,
        TimeProvider time,
        ILoggerFactory loggers,
        string version,
        ICri cri,
        ContinuousBackup? continuous = null
    )
        : base(Declaration.Name, time, loggers.CreateLogger<BackupAgent>())
    {
        (_context, _reaches, _paths, _time, _version) = (context, reaches, paths, time, version);
        _logger = loggers.CreateLogger<BackupAgent>();
        _drill = new BundleDrill(
            new Drill(paths, (context.Node.Name, context.Node.Ip), cri, time, loggers.CreateLogger<Drill>()),
            ReportDrillAsync,
            (store, record) => continuous?.Writer is { } writer ? new DrilledMoment(writer, store, record, paths, time) : null,
            _logger
        );
        _backups = new Informer<EtcdBackup>(
            context.Client,
            ResourceTypes.EtcdBackups,
            Watch,
            time,
            loggers.CreateLogger<Informer<EtcdBackup>>()
        );
        _backups.Subscribe(_ => Pending.Add(context.Node.Name));
    }

    public static ControllerDeclaration Declaration { get; } =
        new("backup-agent", Reads: ["ControlPlane", "Secret"], Writes: [SharedState.BackupStatus]);

    /// <summary>The time limit for one backup, including its upload and its test restore.</summary>
    protected override TimeSpan Limit => TimeSpan.FromHours(2);

    public override async Task RunAsync(CancellationToken cancellationToken)
    {
        await _drill.ClearAsync(cancellationToken);
        await Task.WhenAll(_backups.RunAsync(cancellationToken), base.RunAsync(cancellationToken));
    }

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        UpdateRetentionNotice();

        // An interrupted drill can't be resumed: only the previous agent process knew the bundle's file key.
        foreach (
            var lost in _backups
                .List()
                .Where(backup => backup.Status is { Phase: BackupPhases.Drilling } status && status.Node == _context.Node.Name)
        )
        {
            if (await CurrentAsync(lost, cancellationToken, BackupPhases.Drilling) is not null)
                await ReportDrillAsync(lost.Metadata.Name!, passed: false, "the agent was stopped during the drill", cancellationToken);
        }

        var given = _backups
            .List()
            .FirstOrDefault(backup =>
                backup.Status is { Phase: BackupPhases.Assigned or BackupPhases.Running } status && status.Node == _context.Node.Name
            );

        var directories = (_context.ControlPlane?.Spec.Backup?.Destinations() ?? []).Select(one => one.Directory).OfType<string>();
        if (given is not null && directories.FirstOrDefault(one => !_reaches(one)) is { } directory)
        {
            LogNotReached(_logger, given.Metadata.Name!, directory);
            return ReconcileResult.After(MountPollInterval);
        }

        if (given is not null && await CurrentAsync(given, cancellationToken, BackupPhases.Assigned, BackupPhases.Running) is { } current)
            await CarryOutAsync(current, cancellationToken);

        return ReconcileResult.Done;
    }

    private static void NoticeNotPruned(string? location, string why)
    {
        var remedy = $"Allow listing and deleting in {location}; the next backup tries again.";
        FailureTracker.Current?.Notice(Pruning, new FailureStatus { Error = why, Remedy = remedy }, TimeSpan.MaxValue);
    }

    /// <summary>
    /// Keeps the notice of a failed retention on the node that made the newest backup. A restarted agent takes the error from that
    /// backup's status.
    /// </summary>
    private void UpdateRetentionNotice()
    {
        var newest = _backups.List().Where(backup => backup.Status?.File is not null).MaxBy(backup => backup.Status!.StartedAt)?.Status;
        var isOwn = newest?.Node == _context.Node.Name;
        if (_context.ControlPlane is { Spec.Backup: null } || (!isOwn && newest?.StartedAt > _pruned))
        {
            FailureTracker.Current?.Succeeded(Pruning);
        }
        else if (isOwn && _pruned is null && BackupStatusPatch.WhyNotPruned(newest!) is { } why)
        {
            _pruned = newest!.StartedAt;
            NoticeNotPruned(newest.Location, why);
        }
    }

    /// <summary>Fetches the backup from the API server, because the cache may lag behind this agent's own writes.</summary>
    /// <returns>Null if the backup is in none of the given phases or is assigned to another node.</returns>
    private async Task<EtcdBackup?> CurrentAsync(EtcdBackup seen, CancellationToken cancellationToken, params string[] phases) =>
        await _context.Client.TryGetAsync(ResourceTypes.EtcdBackups, null, seen.Metadata.Name!, cancellationToken)
            is { Status: { } status } current
        && phases.Contains(status.Phase, StringComparer.Ordinal)
        && status.Node == _context.Node.Name
            ? current
            : null;

    private async Task CarryOutAsync(EtcdBackup backup, CancellationToken cancellationToken)
    {
        var name = backup.Metadata.Name!;
        await ReportAsync(name, BackupStatusPatch.Phase(BackupPhases.Running), cancellationToken);
        LogBegun(_logger, name);
        var spec = _context.ControlPlane?.Spec.Backup;
        List<BundleDelivery> deliveries = [.. (spec?.Destinations() ?? []).Select(destination => new BundleDelivery(destination))];
        string? notPruned = null;
        try
        {
            var began = backup.Status!.StartedAt ?? _time.GetUtcNow();
            var key = await MakeAsync(
                spec ?? throw new InvalidDataException("spec.backup of the ControlPlane is not set"),
                deliveries,
                began,
                cancellationToken
            );
            if (deliveries.Count > 1)
            {
                await ReportAsync(
                    name,
                    BackupStatusPatch.Copies(deliveries.Skip(1).Select(one => (one.Location, one.Failure)), began),
                    cancellationToken
                );
            }

            if (deliveries[0] is { Record: { } record, Store: var store })
            {
                LogMade(_logger, name, record.File, record.SizeBytes, record.Revision);
                await ReportAsync(name, BackupStatusPatch.Verified(record, store.Location, backup.Spec.Drill), cancellationToken);
                if (backup.Spec.Drill)
                    await _drill.RunAsync(name, store, new MadeBundle(record, key), cancellationToken);
            }
            else
            {
                await FailAsync(name, deliveries[0].Failure!, cancellationToken);
            }

            _pruned = backup.Status.StartedAt;
            notPruned = await PruneAsync(spec, deliveries, cancellationToken);
        }
        catch (Exception e) when (BackupFailure.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            await FailAsync(name, why, cancellationToken);
        }
        finally
        {
            deliveries.ForEach(delivery => delivery.Dispose());
        }

        if (notPruned is not null && deliveries[0].Record is not null)
            await ReportAsync(name, BackupStatusPatch.NotPruned(notPruned), cancellationToken);
    }

    private async Task<byte[]> MakeAsync(
        BackupSpec spec,
        List<BundleDelivery> deliveries,
        DateTimeOffset began,
        CancellationToken cancellationToken
    )
    {
        await BundleDelivery.EachAsync(deliveries, one => one.OpenAsync(_context.Client, _time, cancellationToken), cancellationToken);
        using var pool = new EtcdMemberPool(EtcdCredentialFiles.Agent(_paths));
        var endpoints = SnapshotSource.Endpoints(_context.Node.Ip, _context.ControlPlane);
        return await new NodeBackup(_paths, _context.Node, pool, _time, _version).MakeAsync(
            deliveries,
            spec,
            endpoints,
            began,
            cancellationToken
        );
    }

    private Task FailAsync(string name, string why, CancellationToken cancellationToken)
    {
        LogFailed(_logger, name, why);
        return ReportAsync(name, BackupStatusPatch.Failed(why, _time.GetUtcNow()), cancellationToken);
    }

    /// <summary>Applies the retention at each destination that has the new bundle.</summary>
    /// <returns>Why it failed at the first of them; null if it failed nowhere.</returns>
    private async Task<string?> PruneAsync(BackupSpec spec, List<BundleDelivery> deliveries, CancellationToken cancellationToken)
    {
        var stored = deliveries.FindAll(delivery => delivery.Record is not null);
        var failures = new List<string?>();
        foreach (var delivery in stored)
            failures.Add(await PruneAsync(delivery.Store, spec, delivery.Record!, isFirst: delivery == deliveries[0], cancellationToken));

        if (failures.Count > 0 && failures.TrueForAll(failure => failure is null))
            FailureTracker.Current?.Succeeded(Pruning);

        return failures.Find(failure => failure is not null);
    }

    /// <summary>
    /// Deletes the old backups that the retention rules no longer keep. A failure here only wastes space and does not fail the backup.
    /// </summary>
    /// <param name="isFirst">Whether this is spec.backup.destination, whose bundles the EtcdBackups describe.</param>
    /// <returns>Why the retention failed; null if it did not.</returns>
    private async Task<string?> PruneAsync(
        BundleStore store,
        BackupSpec spec,
        BundleRecord made,
        bool isFirst,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (SignerSet.TryLoad(_paths) is not { } signers)
                return null;
            var outcomes = await NodeBackup.PruneAsync(store, spec, made, signers, cancellationToken);
            var gone = outcomes[Deletion.Done].Concat(outcomes[Deletion.Hidden]).ToHashSet(StringComparer.Ordinal);
            foreach (
                var backup in _backups
                    .List()
                    .Where(backup => isFirst && backup.Status is { Phase: BackupPhases.Succeeded, File: { } file } && gone.Contains(file))
            )
            {
                await ReportAsync(backup.Metadata.Name!, BackupStatusPatch.Phase(BackupPhases.Pruned), cancellationToken);
            }

            if (gone.Count > 0)
                LogPruned(_logger, store.Location, string.Join(", ", gone.Order(StringComparer.Ordinal)));
            if (outcomes[Deletion.Locked].Count() is > 0 and var locked)
                LogLocked(_logger, store.Location, locked);
            if (outcomes.Contains(Deletion.Hidden))
                LogHidden(_logger, store.Location, BundlePruning.HiddenRemedy);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotPruned(_logger, store.Location, e.Message);
            NoticeNotPruned(store.Location, e.Message);
            return e.Message;
        }
    }

    private Task ReportDrillAsync(string backup, bool passed, string message, CancellationToken cancellationToken) =>
        ReportAsync(backup, BackupStatusPatch.Drilled(_context.Node.Name, passed, message, _time.GetUtcNow()), cancellationToken);

    private async Task ReportAsync(string backup, JsonObject status, CancellationToken cancellationToken) =>
        await BackupStatusPatch.WriteAsync(_context.Client, backup, status, seen: null, cancellationToken);

    [LoggerMessage(5010, LogLevel.Information, "Backup {Name} started.")]
    private static partial void LogBegun(ILogger logger, string name);

    [LoggerMessage(5011, LogLevel.Information, "Backup {Name} is {File}, {Size} bytes, revision {Revision}, read back and verified.")]
    private static partial void LogMade(ILogger logger, string name, string file, long size, long revision);

    [LoggerMessage(5012, LogLevel.Warning, "Backup {Name} failed: {Why}.")]
    private static partial void LogFailed(ILogger logger, string name, string why);

    [LoggerMessage(5013, LogLevel.Information, "Retention removed from {Location}: {Files}.")]
    private static partial void LogPruned(ILogger logger, string location, string files);

    [LoggerMessage(5014, LogLevel.Warning, "Retention failed at {Location}: {Why}.")]
    private static partial void LogNotPruned(ILogger logger, string location, string why);

    [LoggerMessage(5031, LogLevel.Information, "Retention leaves {Count} bundles in {Location} until their Object Lock ends.")]
    private static partial void LogLocked(ILogger logger, string location, int count);

    [LoggerMessage(5032, LogLevel.Warning, "Retention freed no space in {Location}, which keeps noncurrent versions. {Remedy}")]
    private static partial void LogHidden(ILogger logger, string location, string remedy);

    [LoggerMessage(5015, LogLevel.Information, "Backup {Name} waits: {Directory} becomes visible to the agent with the next revision.")]
    private static partial void LogNotReached(ILogger logger, string name, string directory);
}
