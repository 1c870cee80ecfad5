using System.Text.Json.Nodes;
using Cpctl.Agent;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Schedule;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Runs the backups that the operator assigns to this node, and when idle copies the backup files (bundles) that other nodes made. A backup
/// interrupted by an agent restart is cleaned up and started again.
/// </summary>
public sealed partial class BackupAgent : KeyedController<string>
{
    /// <summary>
    /// The options of the watch on EtcdBackups. A failed watch is retried quickly, because listing is cheap and the operator is waiting for
    /// this agent to start the backups assigned to it.
    /// </summary>
    private static readonly InformerOptions Watch = new() { MaxBackoff = TimeSpan.FromSeconds(10) };

    /// <summary>
    /// The retry interval while the backup directory is not mounted in the agent's pod. After the destination changes, a rollout replaces
    /// the pod with one that mounts it.
    /// </summary>
    private static readonly TimeSpan MountPollInterval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How often the agent looks for files that test restores left behind. A test restore that is killed leaves the backup's keys on disk,
    /// and a kubelet that starts one of its containers late recreates the directory after the clean-up.
    /// </summary>
    private static readonly TimeSpan LeftoversInterval = TimeSpan.FromMinutes(1);

    private readonly AgentControllerContext _context;
    private readonly Func<string, bool> _reaches;
    private readonly NodePaths _paths;
    private readonly TimeProvider _time;
    private readonly string _version;
    private readonly NewBundleTestRestore _drill;
    private readonly ILogger _logger;
    private readonly Informer<EtcdBackup> _backups;
    private readonly NodeBackupPruner _retention;
    private readonly BundleReplication _replication;

    /// <param name="reaches">Whether a directory is mounted from the host, so that files in it outlive the agent's container.</param>
    /// <param name="version">The cpctl version, recorded in bundle manifests.</param>
    /// <param name="cri">The node's container runtime. The caller keeps ownership.</param>
    /// <param name="continuous">The continuous backup, with which a test restore can reach a point in time after the bundle.</param>
    public BackupAgent(
        AgentControllerContext context,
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
        _retention = new NodeBackupPruner(context, paths, _logger);
        var download = new BundleDownload(
            new BackupFileClient(paths, ComponentPorts.NodeMetrics).ReadAsync,
            paths,
            FileSystemSpace.Of,
            time
        );
        _replication = new BundleReplication(context, reaches, HostMountDetector.IsShare, download, _retention, _logger);
        _drill = new NewBundleTestRestore(
            new Drill(paths, (context.Node.Name, context.Node.Ip), cri, time, loggers.CreateLogger<Drill>()),
            ReportDrillAsync,
            () =>
                context.ControlPlane?.Spec.Backup?.Continuous is null ? null : new PointInTimeTestRestore(continuous?.Writer, paths, time),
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

    public static ControllerAccessDeclaration Declaration { get; } =
        new("backup-agent", Reads: ["ControlPlane", "Secret"], Writes: [MultiWriterDeclarations.BackupStatus]);

    /// <summary>The time limit for one backup, including its upload and its test restore.</summary>
    protected override TimeSpan Limit => TimeSpan.FromHours(2);

    public override async Task RunAsync(CancellationToken cancellationToken)
    {
        await _drill.ClearAsync(cancellationToken);
        var leftovers = new PeriodicLoop("drill-leftovers", _time) { FirstPause = LeftoversInterval, Limit = Limit };
        await Task.WhenAll(
            _backups.RunAsync(cancellationToken),
            base.RunAsync(cancellationToken),
            leftovers.RunAsync(_drill.ClearAsync, LeftoversInterval, cancellationToken)
        );
    }

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        _retention.UpdateNotice(_backups.List());

        // Report interrupted test restores. They can't be resumed: only the previous agent process could decrypt the backup.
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

        // Wait until the agent's pod mounts the backup directory, unless the rollout that adds that mount is waiting for this backup.
        var waited = _time.GetUtcNow() - given?.Status!.StartedAt ?? TimeSpan.Zero;
        if (
            given is not null
            && !UpgradeBackupPlanner.HoldsRollout(given)
            && _context.ControlPlane?.Spec.Backup is { } spec
            && BundleDelivery.Awaited(spec, _reaches, waited) is { } directory
        )
        {
            LogNotReached(_logger, given.Metadata.Name!, directory);
            return ReconcileResult.After(MountPollInterval);
        }

        if (given is not null && await CurrentAsync(given, cancellationToken, BackupPhases.Assigned, BackupPhases.Running) is { } current)
            await CarryOutAsync(current, cancellationToken);

        return _context.Node.Role == NodeRole.ControlPlane
            ? await _replication.RunAsync(_backups.List(), cancellationToken)
            : ReconcileResult.Done;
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
                    await _drill.RunAsync(name, store, new CreatedBundle(record, key), cancellationToken);
            }
            else
            {
                await FailAsync(name, deliveries[0].Failure!, cancellationToken);
            }

            await _retention.ApplyAsync(backup, spec, deliveries, _backups.List(), cancellationToken);
        }
        catch (Exception e) when (BackupFailureClassifier.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            await FailAsync(name, why, cancellationToken);
        }
        finally
        {
            deliveries.ForEach(delivery => delivery.Dispose());
        }
    }

    private async Task<byte[]> MakeAsync(
        BackupSpec spec,
        List<BundleDelivery> deliveries,
        DateTimeOffset began,
        CancellationToken cancellationToken
    )
    {
        await BundleDelivery.EachAsync(
            deliveries,
            one => one.OpenAsync(_context.Client, _reaches, _time, cancellationToken),
            cancellationToken
        );
        using var pool = new EtcdClientPool(EtcdCredentialFiles.Agent(_paths));
        var endpoints = SnapshotMemberSelector.Endpoints(_context.Node.Ip, _context.ControlPlane);
        return await new NodeBackupRunner(_paths, _context.Node, pool, _time, _version).MakeAsync(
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

    [LoggerMessage(5015, LogLevel.Information, "Backup {Name} waits: {Directory} becomes visible to the agent with the next revision.")]
    private static partial void LogNotReached(ILogger logger, string name, string directory);
}
