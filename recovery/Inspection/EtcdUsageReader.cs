using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Usage;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;
using Cpctl.Recovery.Repair;

namespace Cpctl.Recovery.Inspection;

/// <summary>Reads what fills etcd, from a member or from a backup.</summary>
public static class EtcdUsageReader
{
    /// <summary>
    /// Measures usage from a member's snapshot, which unlike range requests has old revisions, needs no quorum and costs etcd no memory.
    /// </summary>
    /// <param name="report">Receives the reason why a large database has to be copied.</param>
    /// <exception cref="CpctlException">This is no control-plane node (exit code 2), its disk is full (3), or etcd is down (4).</exception>
    public static async Task<EtcdUsage> OfClusterAsync(NodeServices services, Action<string> report, CancellationToken cancellationToken)
    {
        var node = KubeadmNode.TryRead(services.Paths, services.Host);
        using var etcd = node is null ? NodeEtcdAccess.Open(services) : NodeEtcdAccess.Open(node.EtcdClient, node.EtcdServers);
        var view = await etcd.ObserveAsync(cancellationToken);
        var own = view.Voters.FirstOrDefault(voter => voter.IsHealthy && IsOnThisMachine(voter.Info.ClientUrl));
        if ((own ?? SnapshotMemberSelector.Choose(view)) is not { Status: { } status, Info: { ClientUrl: { } url } info })
        {
            const string remedy = "Start a control-plane node, or name a backup: cpctl etcd usage BACKUP";
            throw new CpctlException(ExitCode.Unreachable, "no etcd voter answers", view.Problem ?? "none could be reached", remedy);
        }

        var member = etcd.Pool.At(url);
        var data = node?.EtcdDataDirectory ?? services.Paths.EtcdDataDirectory;
        var (usage, whyCopy) =
            status.DbSize < ConsistentLiveDatabaseSource.SmallestBytes ? (null, null)
            : own is null ? (null, "this node has no healthy voter")
            : await InPlaceAsync(member, data, cancellationToken);
        if (usage is null)
        {
            // Default to /var/tmp for the copy, because /tmp is often kept in memory.
            var directory = services.Host.Variable("TMPDIR") is { Length: > 0 } given ? given : services.Paths.At("var/tmp");
            if (whyCopy is not null)
                report($"copying the database of {info.Display} to {directory}, because {whyCopy}");
            if (BackupDiskSpaceChecker.Missing([(directory, status.DbSize)], [data], FileSystemSpace.Of) is { } missing)
                throw NoCopy(missing);

            usage = await OfCopyAsync(member, directory, $"the database of {info.Display}", cancellationToken);
        }

        return usage with
        {
            Member = info.Display,
            SizeBytes = status.DbSize,
            InUseBytes = status.DbSizeInUse,
            QuotaBytes = await QuotaAsync(member, cancellationToken),
            IsFull = status.IsFull,
        };
    }

    /// <param name="backup">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <exception cref="CpctlException">The file can't be fetched or opened, is not a backup, or is damaged.</exception>
    public static async Task<EtcdUsage> OfBackupAsync(
        BackupOpenDependencies access,
        string backup,
        IReadOnlyList<string> identities,
        CancellationToken cancellationToken
    )
    {
        using var local = await LocalBundle.OpenAsync(access, backup, cancellationToken);
        if (await BackupFileOpener.IsBundleAsync(local.Path, identities))
        {
            using var bundle = await BackupFileOpener.OpenAsync(local.Path, identities, cancellationToken, backup);
            return Tally(bundle.Snapshot, backup, cancellationToken);
        }

        using var snapshot = new FileByteSource(local.Path);
        return Tally(snapshot, backup, cancellationToken);
    }

    private static bool IsOnThisMachine(string? url) =>
        url is not null && IPAddress.TryParse(new Uri(url).IdnHost, out var address) && HostAddresses.All.Contains(address);

    /// <returns>The usage, or why the file gave none. The caller then reads a copy, which shows real damage.</returns>
    private static async Task<(EtcdUsage? Usage, string? WhyCopy)> InPlaceAsync(
        EtcdMemberClient member,
        string data,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var file = new DataDirectoryValidator(data).Database;
            var usage = await ConsistentLiveDatabaseSource.ReadAsync(
                member,
                file,
                database => EtcdUsageCalculator.Read(database, cancellationToken),
                cancellationToken
            );
            return (usage, usage is null ? "its snapshot ended early" : null);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or EtcdException)
        {
            return (null, $"its file can't be read in place: {e.Message}");
        }
    }

    private static async Task<EtcdUsage> OfCopyAsync(
        EtcdMemberClient member,
        string directory,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // The copy contains every Secret. Unlink it right after creating it, so that nothing is left even if this process is killed.
            var path = Path.Combine(directory, $"cpctl-usage-{Guid.NewGuid():N}");
            await using var copy = SecretFile.Create(path);
            File.Delete(path);
            await EtcdErrorTranslator.ExplainAsync(() => member.SnapshotAsync(copy, cancellationToken));
            using var snapshot = new FileByteSource($"/proc/self/fd/{copy.SafeFileHandle.DangerousGetHandle()}");
            return Tally(snapshot, name, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw NoCopy(e.Message);
        }
    }

    private static EtcdUsage Tally(IByteSource snapshot, string name, CancellationToken cancellationToken)
    {
        try
        {
            return EtcdUsageCalculator.Read(snapshot, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            const string remedy = "`cpctl backup inspect` lists the damage of a backup or an etcd snapshot.";
            throw new CpctlException(ExitCode.Failed, $"{name} can't be read", e.Message, remedy, e);
        }
    }

    private static async Task<long?> QuotaAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        try
        {
            return await member.QuotaAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // Leave the quota unknown: it is read from the metrics, which the client port does not serve with --listen-client-http-urls.
            return null;
        }
    }

    private static CpctlException NoCopy(string why) =>
        new(
            ExitCode.Refused,
            "a temporary copy of etcd's database can't be written",
            why,
            "Set TMPDIR to a directory with more space, use another node, or name a backup: cpctl etcd usage BACKUP"
        );
}
