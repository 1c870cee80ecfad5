using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.Inspection;

/// <summary>The content and integrity of a backup, determined without a cluster.</summary>
/// <param name="Bundle">Null for a bare snapshot of etcd.</param>
/// <param name="Snapshot">Null for a bundle whose snapshot can't be read.</param>
public sealed record InspectedBackup(BundleVerifyResult? Bundle, SnapshotReport? Snapshot)
{
    public bool IsGood => Bundle?.IsGood ?? Snapshot is { IsIntact: true };

    /// <summary>The problems found in the bundle, followed by those found in its etcd snapshot.</summary>
    public IEnumerable<string> Problems => Bundle?.ProblemsAndDamage ?? Snapshot?.Damage.Select(damage => damage.What) ?? [];

    /// <param name="backup">A path, "-" (standard input), or s3://BUCKET/NAME.</param>
    /// <param name="identities">The key files to try on a bundle.</param>
    /// <exception cref="CpctlException">The file can't be fetched or opened, or is not a backup.</exception>
    public static async Task<InspectedBackup> ReadAsync(
        BackupOpenDependencies access,
        string backup,
        IReadOnlyList<string> identities,
        CancellationToken cancellationToken
    )
    {
        using var local = await LocalBundle.OpenAsync(access, backup, cancellationToken);
        var path = local.Path;
        if (!await BackupFileOpener.IsBundleAsync(path, identities))
            return new(null, await ReadSnapshotAsync(path, cancellationToken));

        var keys = AgeKeyReader.ReadAny(identities);
        var bundle = await BackupErrorTranslator.ExplainAsync(path, () => BackupFileReader.ReadBundleAsync(path, keys, cancellationToken));
        return new(bundle, bundle.Snapshot);
    }

    /// <exception cref="CpctlException">Exit code 2: the file can't be read, or is not an etcd database.</exception>
    internal static async Task<SnapshotReport> ReadSnapshotAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await SnapshotFileInspector.InspectAsync(path, cancellationToken);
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
