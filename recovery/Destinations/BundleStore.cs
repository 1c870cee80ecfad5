using System.Security.Cryptography;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Destinations;

/// <summary>
/// The backup bundles at a destination, each with its record (a metadata file). The store owns the destination and disposes of it.
/// </summary>
public sealed class BundleStore(IBackupDestination destination) : IDisposable
{
    internal const int LargestRecord = 1 << 16;

    public string Location => destination.Location;

    /// <summary>The directory of the bundles on this machine; null for a remote destination.</summary>
    public string? LocalDirectory => destination.LocalDirectory;

    public void Dispose() => destination.Dispose();

    /// <inheritdoc cref="IBackupDestination.ListFoldersAsync"/>
    internal Task<IReadOnlyList<string>> ListFoldersAsync(CancellationToken cancellationToken) =>
        destination.ListFoldersAsync(cancellationToken);

    /// <inheritdoc cref="IBackupDestination.Folder"/>
    internal IBackupDestination Folder(string name) => destination.Folder(name);

    /// <inheritdoc cref="IBackupDestination.OpenAsync"/>
    internal Task<Stream> OpenAsync(string name, CancellationToken cancellationToken) => destination.OpenAsync(name, cancellationToken);

    /// <exception cref="IOException">The destination can't be read.</exception>
    public Task<bool> HasAsync(string name, CancellationToken cancellationToken) => destination.HasAsync(name, cancellationToken);

    /// <summary>Lists the stored backups, newest first. Those without a metadata file come last, ordered by name.</summary>
    /// <exception cref="IOException">The destination can't be read.</exception>
    public async Task<IReadOnlyList<StoredBundle>> ListAsync(CancellationToken cancellationToken)
    {
        var files = (await destination.ListAsync(cancellationToken)).ToDictionary(file => file.Name, StringComparer.Ordinal);
        var found = new List<StoredBundle>();
        foreach (var file in files.Values.Where(file => !file.Name.EndsWith(BundleMetadata.Suffix, StringComparison.Ordinal)))
        {
            var json =
                files.TryGetValue(file.Name + BundleMetadata.Suffix, out var beside) && beside.SizeBytes <= LargestRecord
                    ? await destination.ReadAsync(beside.Name, cancellationToken)
                    : null;
            if (BundleMetadata.TryParse(json) is { } record && record.File == file.Name)
                found.Add(new StoredBundle(file.Name, file.SizeBytes, record) { RecordJson = json });
            else if (BundleMetadata.IsBundleName(file.Name))
                found.Add(new StoredBundle(file.Name, file.SizeBytes, null));
        }

        return
        [
            .. found.OrderByDescending(bundle => bundle.Record?.CreatedAt).ThenByDescending(bundle => bundle.Name, StringComparer.Ordinal),
        ];
    }

    /// <summary>Stores a finished backup bundle, reads it back, and only then writes its metadata file.</summary>
    /// <param name="file">The local bundle file.</param>
    /// <param name="name">The name at the destination.</param>
    /// <param name="signers">The keys that sign the metadata file.</param>
    /// <param name="cancellationToken">Cancellation leaves either no bundle or one without a record.</param>
    /// <param name="watch">Called repeatedly while writing to a local destination; throws when space runs out.</param>
    /// <param name="recipients">See <see cref="BundleMetadata.Recipients"/>.</param>
    /// <exception cref="IOException">The bundle could not be stored, or differs when read back.</exception>
    public async Task<BundleMetadata> AddAsync(
        string file,
        string name,
        BundleManifest manifest,
        bool encrypted,
        SignerSet signers,
        TimeProvider time,
        CancellationToken cancellationToken,
        Action<ReadOnlySpan<byte>>? watch = null,
        string? recipients = null
    )
    {
        var (size, hash) = await DescribeAsync(file, cancellationToken);
        await using (var content = File.OpenRead(file))
        {
            await destination.StoreAsync(
                name,
                watch is null || LocalDirectory is null ? content : new ByteCallbackStream(content, watch),
                cancellationToken
            );
        }

        await MustBeAsync(name, size, hash, cancellationToken);
        var record = new BundleMetadata
        {
            File = name,
            SizeBytes = size,
            SnapshotBytes = manifest.Files.FirstOrDefault(part => part.Path == BundleLayout.Snapshot)?.SizeBytes,
            Sha256 = hash,
            CreatedAt = manifest.CreatedAt,
            VerifiedAt = time.GetUtcNow(),
            Cluster = manifest.Cluster.Id,
            EtcdClusterId = manifest.Cluster.EtcdClusterId,
            Epoch = manifest.Cluster.Epoch,
            Kubernetes = manifest.Cluster.Kubernetes,
            Node = manifest.Cluster.Node,
            Revision = manifest.Snapshot.Revision,
            Hash = manifest.Snapshot.Hash,
            TotalKeys = manifest.Snapshot.TotalKeys,
            Encrypted = encrypted,
            Recipients = recipients,
        };
        await RecordAsync(record.File, SignedJson.Sign(record.ToJson(), BundleMetadata.SignedAs, signers), cancellationToken);
        return record;
    }

    /// <summary>Copies a backup bundle and its metadata file to another store, and verifies the copy.</summary>
    /// <exception cref="IOException">A file can't be read or written.</exception>
    /// <exception cref="BundleException">The bundle does not match its metadata file; nothing was stored at the target.</exception>
    public async Task CopyToAsync(StoredBundle bundle, BundleStore target, CancellationToken cancellationToken)
    {
        await using var content = await destination.OpenAsync(bundle.Name, cancellationToken);
        await target.ReceiveAsync(bundle, content, cancellationToken);
    }

    /// <summary>Stores the content of another store's bundle, reads it back, and only then writes its metadata file.</summary>
    /// <exception cref="IOException">A file can't be read or written.</exception>
    /// <exception cref="BundleException">The content does not match the bundle's metadata file; nothing was stored.</exception>
    internal async Task ReceiveAsync(StoredBundle bundle, Stream content, CancellationToken cancellationToken)
    {
        var record = bundle.Record ?? throw new IOException($"{bundle.Name} has no record, so it can't be verified");
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await destination.StoreAsync(
            bundle.Name,
            new ByteCallbackStream(content, Check) { ExpectedLength = bundle.SizeBytes },
            cancellationToken
        );
        await MustBeAsync(bundle.Name, record.SizeBytes, record.Sha256, cancellationToken);

        // Copy the metadata file verbatim, to keep its signatures and any fields from a newer cpctl.
        await RecordAsync(record.File, bundle.RecordJson ?? record.ToJson(), cancellationToken);

        // Fails the transfer at its last byte if the copy is corrupt, because S3 Object Lock could make a stored copy undeletable.
        void Check(ReadOnlySpan<byte> read)
        {
            hash.AppendData(read);
            if (read.IsEmpty && Convert.ToHexStringLower(hash.GetCurrentHash()) is var found && found != record.Sha256)
                throw new BundleException($"its SHA-256 is {found}, but its record says {record.Sha256}");
        }
    }

    /// <summary>
    /// Deletes a backup bundle and then its metadata file, so that a bundle under Object Lock keeps its metadata. A metadata file without a
    /// bundle is never listed.
    /// </summary>
    public async Task<FileDeletionResult> RemoveAsync(StoredBundle bundle, CancellationToken cancellationToken)
    {
        var outcome = await destination.DeleteAsync(bundle.Name, cancellationToken);
        if (outcome != FileDeletionResult.Locked)
            await destination.DeleteAsync(bundle.Name + BundleMetadata.Suffix, cancellationToken);
        return outcome;
    }

    /// <summary>Reads a local file, and returns its size and SHA-256.</summary>
    public static async Task<(long Size, string Hash)> DescribeAsync(string file, CancellationToken cancellationToken)
    {
        await using var content = File.OpenRead(file);
        var hash = await SHA256.HashDataAsync(content, cancellationToken);
        return (content.Length, Convert.ToHexStringLower(hash));
    }

    private Task RecordAsync(string bundle, byte[] json, CancellationToken cancellationToken) =>
        destination.StoreAsync(bundle + BundleMetadata.Suffix, new MemoryStream(json), cancellationToken);

    private async Task MustBeAsync(string name, long size, string hash, CancellationToken cancellationToken)
    {
        string found;
        await using (var content = await destination.OpenAsync(name, cancellationToken))
            found = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        if (found == hash)
            return;
        var fate =
            await destination.DeleteAsync(name, cancellationToken) == FileDeletionResult.Locked
                ? "Object Lock keeps it there, without a record"
                : "it was removed again";
        throw new IOException(
            $"{name} at {Location} differs from what was written: SHA-256 {found} instead of {hash} ({size} bytes); {fate}"
        );
    }
}
