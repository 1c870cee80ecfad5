using Cpctl.Agent;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Status;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Keeps every verified bundle in this node's backup directories: it copies missing ones from nodes that have them, and reports in each
/// EtcdBackup whether this node has it. Each node pulls, so one that was off or has just joined catches up by itself.
/// </summary>
/// <param name="reaches">Whether a directory is mounted from the host, so that files in it outlive the agent's container.</param>
/// <param name="isShare">Whether a directory is on a network file system, which gets no copies.</param>
internal sealed partial class BundleReplication(
    AgentControllerContext context,
    Func<string, bool> reaches,
    Func<string, bool> isShare,
    BundleDownload download,
    NodeBackupPruner retention,
    ILogger logger
)
{
    private const string Copying = "copying backups from other nodes";
    private const string Remedy = "Allow port 10292 between the control-plane nodes, and keep room in the backup directory.";

    /// <summary>How often to look for missing bundles. Polling is needed: a deleted file or changed spec causes no watch event.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(20);

    /// <summary>The bundles that this node's retention has deleted although their EtcdBackups remain. They are not copied again.</summary>
    private readonly HashSet<(string Directory, string File)> _expired = [];

    /// <summary>Caches, for each local file that this process has read, whether its SHA-256 matches.</summary>
    private readonly Dictionary<(string Directory, string File), bool> _intact = [];

    /// <summary>The error for each damaged bundle that another node sent. The bundle is not fetched from that node again.</summary>
    private readonly Dictionary<(string Node, string File), string> _damaged = [];

    /// <summary>
    /// Checks which backups this node lacks, newest first. Each call copies at most one bundle, so that it does not delay a backup that is
    /// assigned to this node.
    /// </summary>
    public async Task<ReconcileResult> RunAsync(IReadOnlyList<EtcdBackup> all, CancellationToken cancellationToken)
    {
        var cluster = context.ControlPlane;
        var directories = (cluster?.Spec.Backup?.Destinations() ?? [])
            .Select(one => one.Directory)
            .OfType<string>()
            .Where(reaches)
            .ToList();
        List<EtcdBackup> backups =
        [
            .. all.Where(backup => backup.Status is { Phase: BackupPhases.Succeeded, File: { } file } && IsFileName(file))
                .OrderByDescending(backup => backup.Status!.StartedAt),
        ];
        var round = new ReplicationPass();
        foreach (var backup in backups)
        {
            var status = backup.Status!;
            var places = directories.FindAll(directory => BelongsIn(status, directory));
            var held = new List<string>();
            foreach (var directory in places)
            {
                if (await HasAsync(status, directory, cancellationToken) || await TryCopyAsync(backup, directory, round, cancellationToken))
                    held.Add(directory);
            }

            var storage =
                held.Count == 0 ? null
                : held.Exists(directory => isShare(directory)) ? BackupStorageKinds.Share
                : BackupStorageKinds.Disk;
            if (places.Count > 0 && storage != status.Holders?.GetValueOrDefault(context.Node.Name))
            {
                var patch = BackupStatusPatch.Holder(context.Node.Name, storage);
                await BackupStatusPatch.WriteAsync(context.Client, backup.Metadata.Name!, patch, seen: null, cancellationToken);
            }
        }

        if (round.CopiedTo is { } grown)
        {
            foreach (var file in await retention.ApplyToCopiesAsync(grown, cluster!.Spec.Backup!, backups, cancellationToken))
                _expired.Add((grown, file));
            return ReconcileResult.After(TimeSpan.FromMilliseconds(100));
        }

        if (round.Failure is { } failure)
            FailureTracker.Current?.Notice(Copying, new FailingActivityStatus { Error = failure, Remedy = Remedy });
        else
            FailureTracker.Current?.Succeeded(Copying);
        return ReconcileResult.After(Interval);
    }

    private static bool IsFileName(string name) => BundleMetadata.IsBundleName(name) && Path.GetFileName(name) == name;

    private static bool BelongsIn(EtcdBackupStatus status, string directory) =>
        status.Location == Path.GetFullPath(directory) || status.Copies?.Any(copy => copy.Location == directory) == true;

    /// <summary>
    /// Whether this node has the bundle. If the EtcdBackup does not list this node (as on shared storage), the file's hash is checked.
    /// </summary>
    private async Task<bool> HasAsync(EtcdBackupStatus status, string directory, CancellationToken cancellationToken)
    {
        var (file, key) = (new FileInfo(Path.Combine(directory, status.File!)), (directory, status.File!));
        if (!file.Exists || file.Length != status.SizeBytes || !File.Exists(file.FullName + BundleMetadata.Suffix))
            return false;
        if (_intact.TryGetValue(key, out var isIntact))
            return isIntact;
        return status.Node == context.Node.Name
            || status.Holders?.ContainsKey(context.Node.Name) == true
            || (_intact[key] = (await BundleStore.DescribeAsync(file.FullName, cancellationToken)).Hash == status.Sha256);
    }

    private async Task<bool> TryCopyAsync(EtcdBackup backup, string directory, ReplicationPass round, CancellationToken cancellationToken)
    {
        var (status, file) = (backup.Status!, backup.Status!.File!);
        if (round.CopiedTo is not null || _expired.Contains((directory, file)) || isShare(directory))
            return false;

        using var store = new BundleStore(new DirectoryDestination(directory));
        foreach (var (node, address) in Sources(status).Where(source => !round.Failed.Contains(source.Node)))
        {
            if (_damaged.TryGetValue((node, file), out var damage))
            {
                round.Failure ??= damage;
                continue;
            }

            // Re-read the EtcdBackup from the API server: the cache may not show yet that this agent has just pruned the bundle.
            var current = await context.Client.TryGetAsync(ResourceTypes.EtcdBackups, null, backup.Metadata.Name!, cancellationToken);
            if (current?.Status?.Phase != BackupPhases.Succeeded)
                return false;
            try
            {
                await download.RunAsync(status, address, store, cancellationToken);
                LogCopied(logger, file, node, directory);
                _intact.Remove((directory, file));
                round.CopiedTo = directory;
                return true;
            }
            catch (Exception e) when (BackupFailureClassifier.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
            {
                var failure = $"{file} can't be copied from {node}: {why}";
                round.Failure ??= failure;
                if (e is BundleException)
                    _damaged[(node, file)] = failure;
                else
                    round.Failed.Add(node);
            }
        }

        return false;
    }

    /// <summary>
    /// Lists the other nodes that report having the bundle, healthy ones first. Older agents can't send bundles, and so report none. The
    /// list is empty if spec.metrics is off, because the port that serves bundles is then closed on all nodes.
    /// </summary>
    private IEnumerable<(string Node, string Address)> Sources(EtcdBackupStatus status) =>
        from member in context.ControlPlane is { Spec.Metrics.Enabled: true, Status.Etcd.Members: var members } ? members : []
        where member.Name != context.Node.Name && status.Holders?.ContainsKey(member.Name) == true
        orderby member.Healthy descending
        from url in member.ClientURLs.Select(text => new Uri(text)).Where(url => !url.IsLoopback).Take(1)
        select (member.Name, url.IdnHost);

    [LoggerMessage(5090, LogLevel.Information, "Copied {File} from {Node} to {Directory}, read back and verified.")]
    private static partial void LogCopied(ILogger logger, string file, string node, string directory);

    private sealed class ReplicationPass
    {
        /// <summary>The nodes to skip because a download from them has failed. Each retry could cost another timeout.</summary>
        public HashSet<string> Failed { get; } = [];

        public string? Failure { get; set; }

        public string? CopiedTo { get; set; }
    }
}
