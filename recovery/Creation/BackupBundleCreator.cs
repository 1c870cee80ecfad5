using System.Globalization;
using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Creation;

/// <summary>
/// Creates a backup bundle on a control-plane node from an etcd snapshot and the node's files. It is encrypted, read back, and only then
/// renamed from .NAME.*.tmp, so a killed run leaves nothing under the final name; an unfinished file has no manifest and can't be opened.
/// Only compression needs an unencrypted temporary archive; if the run is killed, the next run deletes that archive.
/// </summary>
internal sealed class BackupBundleCreator(NodePaths paths, TimeProvider time, string cpctlVersion)
{
    private const string RetryRemedy = "Check the members with `cpctl doctor`, then run the same command again.";

    /// <summary>How long a backup on demand waits for another one, such as that of the schedule or of an upgrade.</summary>
    public static readonly TimeSpan LockLimit = TimeSpan.FromMinutes(5);

    /// <summary>Measures the free space of the file system that holds a directory; replaced by tests.</summary>
    internal Func<string, FileSystemSpace> SpaceOf { get; init; } = FileSystemSpace.Of;

    /// <exception cref="CpctlException">
    /// Exit code 3: another backup is running here, or space is short. Exit code 1: the snapshot or the bundle fails verification.
    /// </exception>
    /// <exception cref="Cpctl.Etcd.Client.EtcdException">The member did not send the snapshot.</exception>
    /// <exception cref="IOException">Something can't be read or written.</exception>
    public async Task<BundleVerifyResult> MakeAsync(BundleCreationRequest request, CancellationToken cancellationToken)
    {
        using var only = FileLock.TryAcquire(paths.BackupLock) ?? throw Busy();
        return await MakeLockedAsync(request, cancellationToken);
    }

    /// <summary>Takes the node's backup lock. If another backup has it, calls <paramref name="waiting"/> and waits for it.</summary>
    /// <exception cref="CpctlException">Exit code 3: the other backup still runs after <see cref="LockLimit"/>.</exception>
    public async Task<FileLock> LockAsync(Func<Task> waiting, CancellationToken cancellationToken)
    {
        if (FileLock.TryAcquire(paths.BackupLock) is { } free)
            return free;

        using var limit = new CancellationTokenSource(LockLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        await waiting();
        try
        {
            return await FileLock.AcquireAsync(paths.BackupLock, time, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Busy();
        }
    }

    /// <summary>Like <see cref="MakeAsync"/>, for a caller that holds the lock from <see cref="LockAsync"/>.</summary>
    public async Task<BundleVerifyResult> MakeLockedAsync(BundleCreationRequest request, CancellationToken cancellationToken)
    {
        ClearStaging();
        try
        {
            request = request with { Began = request.Began ?? time.GetUtcNow() };
            CheckRoom(request);
            return await WriteAsync(request, cancellationToken);
        }
        finally
        {
            ClearStaging();
        }
    }

    private static CpctlException Busy() =>
        new(
            ExitCode.Refused,
            "a backup can't be made now",
            "another one is running on this node",
            "Wait for it, or create this one on another node."
        );

    /// <summary>Checks free disk space against the size that etcd reports. A bundle is slightly larger than its snapshot.</summary>
    private void CheckRoom(BundleCreationRequest request)
    {
        var bundle = (request.Source.Status!.DbSize * 11 / 10) + 1_000_000;
        List<(string, long)> demands = [(DirectoryOf(request.Output), bundle)];
        if (request.Compress)
            demands.Add((paths.BackupDirectory, bundle));
        if (request.CopiedTo is { } copied)
            demands.Add((copied, bundle));
        if (BackupDiskSpaceChecker.Missing(demands, Reserved(request), SpaceOf) is { } missing)
            throw new CpctlException(ExitCode.Refused, "there is not enough space for a backup", missing, BackupDiskSpaceChecker.Remedy);
    }

    /// <summary>The directories on whose disks a backup must leave a minimum of space free.</summary>
    private string[] Reserved(BundleCreationRequest request) =>
        [request.Kubeadm?.EtcdDataDirectory ?? paths.EtcdDataDirectory, paths.StateDirectory];

    private static string DirectoryOf(string file) => Path.GetDirectoryName(Path.GetFullPath(file))!;

    private ByteCallbackStream Watched(Stream output, string file, BundleCreationRequest request) =>
        new(output, BackupDiskSpaceChecker.Watch(DirectoryOf(file), Reserved(request), SpaceOf));

    private async Task<BundleVerifyResult> WriteAsync(BundleCreationRequest request, CancellationToken cancellationToken)
    {
        var writer = new BundleWriter(request.FileKey, request.Recipients);
        CachedSnapshotCheckResults? known = null;
        BundleVerifyResult? written = null;
        await AtomicFile.WriteAsync(
            request.Output,
            FileModes.Secret,
            async file =>
                known = request.Compress
                    ? await CompressAsync(request, writer, file, cancellationToken)
                    : await ReceiveAsync(request, writer, file, cancellationToken),
            async temporary =>
            {
                // This node has no recipient's private key, so it reads the bundle back with the file key that it generated.
                written = await BundleReader.ReadFileAsync(temporary, writer.Unwrap, cancellationToken, known);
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

    /// <summary>
    /// Writes a plain archive, then compresses it: the manifest comes first but is written last, and its compressed size is unknown.
    /// </summary>
    private async Task<CachedSnapshotCheckResults> CompressAsync(
        BundleCreationRequest request,
        BundleWriter writer,
        WritebackStream file,
        CancellationToken cancellationToken
    )
    {
        var staged = Path.Combine(paths.BackupDirectory, "bundle.tar");
        await using var archive = SecretFile.Create(staged);
        await using var early = new WritebackStream(archive);
        var known = await ReceiveAsync(request, new BundleWriter([], []), early, cancellationToken);
        await using var output = Watched(file, file.Name, request);
        await writer.CompressAsync(staged, output, cancellationToken);
        return known with { Digest = null };
    }

    private async Task<CachedSnapshotCheckResults> ReceiveAsync(
        BundleCreationRequest request,
        BundleWriter writer,
        WritebackStream file,
        CancellationToken cancellationToken
    )
    {
        // Reserve space for kubeadm's files twice, because the bundle's keys and ControlPlane repeat the content of those files.
        var gap = BundlePreamble.GapFor(
            request.Kubeadm is { } kubeadm
                ? [.. kubeadm.Originals(), .. kubeadm.Originals()]
                : BundleContent.OfOwnNode(paths, request.View).Parts.Select(part => part.Source)
        );
        using var draft = writer.Begin(file, gap);
        await using (var watched = Watched(draft.Output, file.Name, request))
            await request.Fetch(watched, cancellationToken);

        var (snapshot, beside) = draft.ReadBack();
        var (database, digest) = await CheckAsync(snapshot, beside, cancellationToken);

        // Read the cluster's keys after taking the snapshot, so that they include every key that encrypts a value in it.
        var content = request.Kubeadm?.Content(snapshot, database, request.View, paths.BackupDirectory, cancellationToken)
            ?? BundleContent.OfOwnNode(paths, request.View);
        var manifest = new BundleManifest
        {
            FormatVersion =
                content.Kubeadm is not null ? BundleManifest.KubeadmFormat
                : content.Cluster.TrialVersion is not null ? BundleManifest.TrialFormat
                : BundleManifest.OwnFormat,
            CreatedAt = request.Began!.Value,
            CpctlVersion = cpctlVersion,
            Cluster = content.Cluster,
            Kubeadm = content.Kubeadm,
            Snapshot = Describe(request, database),
            Files =
            [
                .. await Task.WhenAll(content.Parts.Select(part => part.DescribeAsync(cancellationToken))),
                new(BundleLayout.Snapshot, digest.Length, digest.Sha256),
            ],
        };
        draft.Finish(BundlePreamble.Of(manifest, content.Parts, content.Signers, gap));
        return new CachedSnapshotCheckResults(database, digest);
    }

    /// <summary>
    /// Verifies the stored snapshot page by page and against etcd's own SHA-256, which detects damage anywhere between etcd and the file.
    /// </summary>
    private static async Task<(DatabaseReport Database, SnapshotDigest Digest)> CheckAsync(
        IByteSource snapshot,
        IByteSource beside,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var (database, digest) = await SnapshotFileInspector.InspectAsync(snapshot, beside, cancellationToken);
            var report = new SnapshotReport(database, digest.TrailerMatches);
            return report is { IsIntact: true, TrailerMatches: true }
                ? (database, digest)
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

    private static BundleSnapshotMetadata Describe(BundleCreationRequest request, DatabaseReport database) =>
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
        DirectoryCreator.Ensure(paths.BackupDirectory, FileModes.SecretDirectory);
        foreach (var file in Directory.EnumerateFiles(paths.BackupDirectory))
            File.Delete(file);
    }

    private static CpctlException NotGood(string what, string why) => new(ExitCode.Failed, what, why, RetryRemedy);
}

/// <param name="Output">Where the bundle goes.</param>
/// <param name="Recipients">The encryption recipients; empty for an unencrypted bundle.</param>
/// <param name="View">The cluster as it is now.</param>
/// <param name="Source">The member that sends the snapshot.</param>
/// <param name="Fetch">Writes that member's snapshot to a stream.</param>
internal sealed record BundleCreationRequest(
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

    /// <summary>The source of the bundle's keys and files on a kubeadm node; null on a node that cpctl manages.</summary>
    public KubeadmBackupCollector? Kubeadm { get; init; }

    /// <summary>The backup's start time by the clock of the operator that scheduled it; null to use this node's clock.</summary>
    public DateTimeOffset? Began { get; init; }

    /// <summary>The age file key, which is wrapped for each recipient. It lets the bundle's creator read the bundle back.</summary>
    internal byte[] FileKey { get; } = RandomNumberGenerator.GetBytes(AgeHeader.FileKeySize);
}
