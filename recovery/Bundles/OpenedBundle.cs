using System.Globalization;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>An open, verified backup bundle. Its etcd snapshot is decrypted on demand and never written to disk.</summary>
internal sealed class OpenedBundle : IDisposable
{
    private readonly IReadOnlyDictionary<string, byte[]> _files;
    private readonly List<IDisposable> _held;

    private OpenedBundle(
        BundleVerifyResult report,
        SignerSet signers,
        IReadOnlyDictionary<string, byte[]> files,
        IByteSource snapshot,
        List<IDisposable> held
    )
    {
        Report = report;
        Signers = signers;
        _files = files;
        Snapshot = new IndexedSnapshot(snapshot);
        _held = held;
    }

    public BundleVerifyResult Report { get; }

    public SignerSet Signers { get; private set; }

    public bool IsOfKubeadm => Report.Manifest.Kubeadm is not null;

    /// <summary>The cluster CA that the backup comes from. An intact backup is not necessarily a trusted one.</summary>
    public BundleCaIdentity Origin => Report.Origin!;

    /// <summary>The etcd snapshot in the bundle. Not thread-safe.</summary>
    public IndexedSnapshot Snapshot { get; private set; }

    /// <summary>The later point in time to which the continuous backup's changes advanced this bundle; null if none were applied.</summary>
    public SegmentReplayResult? Moment { get; private set; }

    /// <summary>The etcd revision at which each namespace's or CRD's deletion began, by etcd key, from the continuous backup.</summary>
    public Dictionary<string, long> DeletionStarts { get; } = new(StringComparer.Ordinal);

    public long Revision => Moment?.Revision ?? Report.Manifest.Snapshot.Revision;

    public DateTimeOffset Time => Moment?.Time ?? Report.Manifest.CreatedAt;

    /// <summary>An upper bound of the restored database's size.</summary>
    public long DataBytes => Snapshot.Length + (Snapshot.Later?.Bytes ?? 0);

    /// <summary>Describes the data to restore. The text for a point in time is the same whichever bundle it was reached from.</summary>
    public string Display =>
        Report.Manifest is var made && Moment is null
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the backup of cluster {made.Cluster.Id} made {Rfc3339.Seconds(made.CreatedAt)} on {made.Cluster.Node}, "
                    + $"revision {made.Snapshot.Revision}, hash {made.Snapshot.Hash}"
            )
            : string.Create(CultureInfo.InvariantCulture, $"revision {Revision} of cluster {made.Cluster.Id}, epoch {made.Cluster.Epoch}");

    /// <summary>The <see cref="Display"/> text, plus the timestamp if it names a point in time.</summary>
    public string DisplayWithTime => Moment is null ? Display : $"{Display}, written at {Rfc3339.Milliseconds(Time)}";

    /// <param name="identities">The keys to try on an encrypted bundle.</param>
    /// <exception cref="BundleException">The file is not a bundle, has a newer format, or fails verification.</exception>
    /// <exception cref="AgeException">It can't be decrypted.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static Task<OpenedBundle> OpenAsync(
        string path,
        IReadOnlyCollection<IAgeIdentity> identities,
        CancellationToken cancellationToken
    ) => OpenAsync(path, stanzas => AgeHeader.Unwrap(stanzas, identities), cancellationToken);

    /// <param name="unwrap">Returns the file key of an encrypted bundle.</param>
    internal static async Task<OpenedBundle> OpenAsync(
        string path,
        Func<IReadOnlyList<AgeStanza>, byte[]?> unwrap,
        CancellationToken cancellationToken
    )
    {
        var archive = new BundleArchive(path, BackupFileReader.KindOf(path) == BackupFileKind.EncryptedBundle ? unwrap : null);
        try
        {
            var reader = new BundleReader(archive.Content, archive.Beside);
            var report = await reader.ReadAsync(cancellationToken);
            if (report.Snapshot?.Database is { IsIntact: true } database && RevisionOverflowGuard.IsNear(database.LastRevision))
                throw new BundleException(database.Notes[^1]);
            return report.IsGood && reader.Signers is { } signers && reader.SnapshotSource is { } snapshot
                ? new OpenedBundle(report, signers, reader.Kept, snapshot, [archive])
                : throw new BundleException($"it is damaged: {report.ProblemsAndDamage.FirstOrDefault() ?? "its signers are missing"}");
        }
        catch
        {
            archive.Dispose();
            throw;
        }
    }

    /// <summary>Returns a small file of the bundle, such as its ControlPlane or EncryptionConfiguration; null if it is absent.</summary>
    public byte[]? File(string path) => _files.GetValueOrDefault(path);

    /// <summary>Takes ownership of a resource that is needed to read the backup, and disposes it together with the bundle.</summary>
    public T Own<T>(T part)
        where T : IDisposable
    {
        _held.Add(part);
        return part;
    }

    public void Advance(IndexedSnapshot snapshot, SignerSet signers, SegmentReplayResult pointInTime) =>
        (Snapshot, Signers, Moment) = (snapshot, signers, pointInTime);

    public void Dispose() => _held.ForEach(one => one.Dispose());
}

/// <summary>A point in time that was reached by applying the continuous backup's changes to a bundle.</summary>
/// <param name="Time">When its last change was recorded.</param>
/// <param name="Derivation">Tells the user what was requested, and how it was reached.</param>
internal sealed record SegmentReplayResult(long Revision, DateTimeOffset Time, string Derivation);
