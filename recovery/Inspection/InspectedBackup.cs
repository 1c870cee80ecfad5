using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Inspection;

/// <summary>What a backup holds and whether it is good, found without any cluster.</summary>
/// <param name="Bundle">Null for a bare snapshot of etcd.</param>
/// <param name="Snapshot">Null for a bundle whose snapshot can't be read.</param>
public sealed record InspectedBackup(BundleReport? Bundle, SnapshotReport? Snapshot)
{
    public bool IsGood => Bundle?.IsGood ?? Snapshot is { IsIntact: true };

    /// <summary>Those of the bundle, then the damage of its snapshot.</summary>
    public IEnumerable<string> Problems => Bundle?.ProblemsAndDamage ?? Snapshot?.Damage.Select(damage => damage.What) ?? [];

    /// <param name="access">How the command reaches backups.</param>
    /// <param name="backup">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <param name="identities">Key files, any of which may open a bundle.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="CpctlException">It can't be fetched or opened, or is no backup.</exception>
    public static async Task<InspectedBackup> ReadAsync(
        BackupAccess access,
        string backup,
        IReadOnlyList<string> identities,
        CancellationToken cancellationToken
    )
    {
        using var local = await LocalBundle.OpenAsync(access, backup, cancellationToken);
        var path = local.Path;
        if (!await ReadableBackup.IsBundleAsync(path, identities))
            return new(null, await ReadSnapshotAsync(path, cancellationToken));

        var keys = IdentityFiles.Read(identities);
        var bundle = await BackupErrors.ExplainAsync(path, () => BackupFile.ReadBundleAsync(path, keys, cancellationToken));
        return new(bundle, bundle.Snapshot);
    }

    /// <exception cref="CpctlException">Bad input (2): it can't be read, or is no database of etcd.</exception>
    internal static async Task<SnapshotReport> ReadSnapshotAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await SnapshotFile.InspectAsync(path, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{path} can't be inspected",
                e.Message,
                "Specify an etcd snapshot, as `etcdctl snapshot save` writes it.",
                e
            );
        }
    }
}
