using System.Globalization;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Creation;

/// <summary>
/// Creates a backup bundle on a control-plane node from an etcd snapshot and the node's files. The bundle is encrypted, read back, and only
/// then renamed into place, so a killed run leaves no file under the final name. The next run deletes a killed run's snapshot. An
/// unfinished bundle (.NAME.*.tmp) can't be opened, because its last chunk is missing.
/// </summary>
internal sealed class BackupMaker(NodePaths paths, TimeProvider time, string cpctlVersion)
{
    private const string RetryRemedy = "Check the members with `cpctl doctor`, then run the same command again.";

    /// <summary>Measures the free space of the file system that holds a directory; replaced by tests.</summary>
    internal Func<string, FileSystemSpace> SpaceOf { get; init; } = FileSystemSpace.Of;

    /// <exception cref="CpctlException">
    /// Refused (3): another backup is running here, or space is short. Failed (1): the snapshot or the bundle fails verification.
    /// </exception>
    /// <exception cref="Cpctl.Etcd.Client.EtcdException">The member did not send the snapshot.</exception>
    /// <exception cref="IOException">Something can't be read or written.</exception>
    public async Task<BundleReport> MakeAsync(BackupRequest request, CancellationToken cancellationToken)
    {
        using var only = FileLock.TryAcquire(paths.BackupLock)
            ?? throw new CpctlException(
                ExitCode.Refused,
                "a backup can't be made now",
                "another one is running on this node",
                "Wait for it, or create this one on another node."
            );
        ClearStaging();
        try
        {
            var started = request.Began ?? time.GetUtcNow();
            var snapshot = Path.Combine(paths.BackupDirectory, "snapshot.db");
            CheckRoom(request, request.Source.Status!.DbSize, snapshot: true);
            var digest = await FetchAsync(request, snapshot, cancellationToken);
            CheckRoom(request, digest.Length, snapshot: false);
            var database = Check(snapshot, digest, cancellationToken);
            var content = request.Kubeadm?.Content(snapshot, database, request.View, paths.BackupDirectory, cancellationToken)
                ?? BundleContent.OfOwnNode(paths, request.View);

            // The snapshot is last, so the keys of a large bundle can be extracted quickly.
            BundlePart[] parts = [.. content.Parts, new(BundleLayout.Snapshot, snapshot)];
            var manifest = new BundleManifest
            {
                FormatVersion = content.Kubeadm is null ? BundleManifest.OwnFormat : BundleManifest.KubeadmFormat,
                CreatedAt = started,
                CpctlVersion = cpctlVersion,
                Cluster = content.Cluster,
                Kubeadm = content.Kubeadm,
                Snapshot = Describe(request, database),
                Files = [.. await Task.WhenAll(parts.Select(part => DescribeAsync(part, digest, cancellationToken)))],
            };
            return await WriteAsync(request, manifest, parts, content.Signers, database, cancellationToken);
        }
        finally
        {
            ClearStaging();
        }
    }

    /// <summary>
    /// Checks free space. Called twice: with etcd's reported size, then with the downloaded size. A bundle is slightly larger than its
    /// snapshot.
    /// </summary>
    private void CheckRoom(BackupRequest request, long size, bool snapshot)
    {
        var bundle = (size * 11 / 10) + 1_000_000;
        List<(string, long)> demands = [(Path.GetDirectoryName(Path.GetFullPath(request.Output))!, bundle)];
        if (snapshot)
            demands.Add((paths.BackupDirectory, size));
        if (request.CopiedTo is { } copied)
            demands.Add((copied, bundle));
        if (BackupDiskSpace.Missing(demands, Reserved(request), SpaceOf) is { } missing)
            throw new CpctlException(ExitCode.Refused, "there is not enough space for a backup", missing, BackupDiskSpace.Remedy);
    }

    /// <summary>The directories whose disks keep a reserve.</summary>
    private string[] Reserved(BackupRequest request) =>
        [request.Kubeadm?.EtcdDataDirectory ?? paths.EtcdDataDirectory, paths.StateDirectory];

    /// <summary>
    /// Downloads the etcd snapshot and hashes it as it arrives, so that later corruption on this disk can't get into the backup unnoticed.
    /// </summary>
    private async Task<SnapshotDigest> FetchAsync(BackupRequest request, string snapshot, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = FileModes.Secret,
            BufferSize = 1 << 18,
        };
        using var hasher = new SnapshotHasher();
        await using (var file = new FileStream(snapshot, options))
        await using (var early = new WritebackStream(file))
        await using (var watched = new ObservedStream(early, BackupDiskSpace.Watch(paths.BackupDirectory, Reserved(request), SpaceOf)))
        await using (var output = new ObservedStream(watched, hasher.Add))
            await request.Fetch(output, cancellationToken);

        return hasher.Finish();
    }

    private static DatabaseReport Check(string snapshot, SnapshotDigest digest, CancellationToken cancellationToken)
    {
        try
        {
            using var file = new FileBytes(snapshot);
            var report = new SnapshotReport(SnapshotFile.ReadDatabase(file, cancellationToken), digest.TrailerMatches);
            return report is { IsIntact: true, TrailerMatches: true }
                ? report.Database
                : throw NotGood(
                    "the snapshot that etcd sent is damaged",
                    report.Damage.FirstOrDefault()?.What ?? "its SHA-256 is missing: the transfer was incomplete"
                );
        }
        catch (InvalidDataException e)
        {
            throw NotGood("the snapshot that etcd sent is damaged", e.Message);
        }
    }

    private static async Task<BundleFile> DescribeAsync(BundlePart part, SnapshotDigest snapshot, CancellationToken cancellationToken) =>
        part.Path == BundleLayout.Snapshot
            ? new BundleFile(part.Path, snapshot.Length, snapshot.Sha256)
            : await part.DescribeAsync(cancellationToken);

    private async Task<BundleReport> WriteAsync(
        BackupRequest request,
        BundleManifest manifest,
        IReadOnlyList<BundlePart> parts,
        SignerSet signers,
        DatabaseReport inspected,
        CancellationToken cancellationToken
    )
    {
        BundleReport? written = null;
        await AtomicFile.WriteAsync(
            request.Output,
            FileModes.Secret,
            async file =>
            {
                await using var output = new ObservedStream(
                    file,
                    BackupDiskSpace.Watch(Path.GetDirectoryName(Path.GetFullPath(request.Output))!, Reserved(request), SpaceOf)
                );
                await using var age = request.Recipients.Count == 0 ? null : new AgeWriter(output, request.FileKey, request.Recipients);
                var stored = (Stream?)age ?? output;
                await using var zstd = request.Compress ? new SeekableZstdWriter(stored) : null;
                await BundleWriter.WriteAsync(zstd ?? stored, manifest, parts, signers, cancellationToken);
                zstd?.Complete();
                age?.Complete();
            },
            async temporary =>
            {
                // This node has no recipient's private key, so it reads the bundle back with the file key that it generated.
                written = await BundleReader.ReadFileAsync(
                    temporary,
                    request.Recipients.Count == 0 ? null : _ => request.FileKey,
                    cancellationToken,
                    inspected
                );
                if (!written.IsGood)
                {
                    throw NotGood(
                        "the bundle that was written is damaged",
                        written.ProblemsAndDamage.FirstOrDefault() ?? "its snapshot is damaged"
                    );
                }
            }
        );
        return written!;
    }

    private static BundleSnapshot Describe(BackupRequest request, DatabaseReport database) =>
        new(
            request.Source.Info.Display,
            request.Source.Status!.Version,
            database.Revision,
            database.Hash!.Value.ToString("x", CultureInfo.InvariantCulture),
            database.TotalEntries,
            [.. request.View.Members.Select(member => member.Info.Display)]
        );

    private void ClearStaging()
    {
        NodeDirectory.Ensure(paths.BackupDirectory, FileModes.SecretDirectory);
        foreach (var file in Directory.EnumerateFiles(paths.BackupDirectory))
            File.Delete(file);
    }

    private static CpctlException NotGood(string what, string why) => new(ExitCode.Failed, what, why, RetryRemedy);
}

/// <summary>The parameters of one backup.</summary>
/// <param name="Output">Where the bundle goes.</param>
/// <param name="Recipients">The encryption recipients; empty for an unencrypted bundle.</param>
/// <param name="View">The cluster as it is now.</param>
/// <param name="Source">The member that sends the snapshot.</param>
/// <param name="Fetch">Writes that member's snapshot to a stream.</param>
internal sealed record BackupRequest(
    string Output,
    IReadOnlyList<AgeRecipient> Recipients,
    ClusterView View,
    ObservedMember Source,
    Func<Stream, CancellationToken, Task> Fetch
)
{
    /// <summary>The local directory that the bundle is copied to next; null if there is no copy or it is remote.</summary>
    public string? CopiedTo { get; init; }

    public bool Compress { get; init; }

    /// <summary>Null on a node of cpctl.</summary>
    public KubeadmBackup? Kubeadm { get; init; }

    /// <summary>The backup's start time by the clock of the operator that scheduled it; null to use this node's clock.</summary>
    public DateTimeOffset? Began { get; init; }

    /// <summary>The age file key, which is wrapped for each recipient. It lets the bundle's creator read the bundle back.</summary>
    internal byte[] FileKey { get; } = RandomNumberGenerator.GetBytes(AgeHeader.FileKeySize);
}
