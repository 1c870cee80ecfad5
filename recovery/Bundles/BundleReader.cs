using System.Formats.Tar;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>Reads a whole backup bundle and verifies it against its manifest, without writing anything to disk.</summary>
/// <param name="bundle">The archive, which only one thread reads.</param>
/// <param name="beside">
/// The same bytes for a second thread, which inspects the snapshot while it is hashed; null to do both in sequence.
/// </param>
/// <param name="known">Results that the bundle's writer already has for the snapshot, so that these checks are not repeated.</param>
internal sealed class BundleReader(IByteSource bundle, IByteSource? beside = null, CachedSnapshotCheckResults? known = null)
{
    private const int LargestManifest = 1 << 20;
    private const int LargestSigners = 1 << 22;

    /// <summary>The size limit for a bundle's file to be kept in memory. Any static pod revision fits, as it fits in a Secret.</summary>
    private const int LargestKept = 1 << 22;
    private readonly Dictionary<string, byte[]> _kept = new(StringComparer.Ordinal);
    private readonly List<string> _problems = [];
    private readonly Dictionary<string, BundleFile> _found = new(StringComparer.Ordinal);
    private Task<DatabaseReport>? _inspection;
    private SignedJson? _signed;
    private bool? _trailerMatches;

    /// <summary>The etcd snapshot in the backup, available after reading; null if the backup has none.</summary>
    public IByteSource? SnapshotSource { get; private set; }

    /// <summary>The cluster's CAs and keys, set by reading the bundle; null if they are missing or unreadable.</summary>
    public SignerSet? Signers { get; private set; }

    /// <summary>The contents of the bundle's small files that a restore needs, by path; available after reading.</summary>
    public IReadOnlyDictionary<string, byte[]> Kept => _kept;

    /// <summary>Reads the bundle in a file; fails as <see cref="ReadAsync"/> does.</summary>
    /// <param name="unwrap">Returns the file key; null for an unencrypted bundle.</param>
    public static async Task<BundleVerifyResult> ReadFileAsync(
        string path,
        Func<IReadOnlyList<AgeStanza>, byte[]?>? unwrap,
        CancellationToken cancellationToken,
        CachedSnapshotCheckResults? known = null
    )
    {
        using var archive = new BundleArchive(path, unwrap);
        return await new BundleReader(archive.Content, archive.Beside, known).ReadAsync(cancellationToken);
    }

    /// <summary>Reads the manifest from the start of a bundle's archive, and verifies nothing.</summary>
    /// <exception cref="BundleException">The file is not a bundle, or has a newer format.</exception>
    /// <exception cref="InvalidDataException">The archive is damaged.</exception>
    public static async Task<BundleManifest> ReadManifestAsync(byte[] start, CancellationToken cancellationToken)
    {
        await using var tar = new TarReader(new MemoryStream(start));
        return (await ManifestAsync(tar, cancellationToken)).Manifest;
    }

    /// <exception cref="BundleException">The file is not a bundle, or has a newer format.</exception>
    /// <exception cref="AgeException">The encryption layer is damaged.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public async Task<BundleVerifyResult> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = new ByteSourceStream(bundle);
            await using var tar = new TarReader(stream);
            var (manifest, signed) = await ManifestAsync(tar, cancellationToken);
            _signed = signed;
            await FilesAsync(tar, manifest, cancellationToken);
            Compare(manifest);
            return new BundleVerifyResult(manifest, _problems, await SnapshotAsync(manifest, cancellationToken)) { Origin = Origin() };
        }
        catch (Exception e)
            when (e
                    is InvalidDataException
                        or EndOfStreamException
                        or FormatException
                        or ArgumentException
                        or NotSupportedException
                        or OverflowException
            )
        {
            throw new BundleException($"its archive is damaged: {e.Message}", e);
        }
        finally
        {
            // Wait for the background inspection of the snapshot, because it reads the file that the caller is about to close.
            if (_inspection is not null)
                await ((Task)_inspection).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<(BundleManifest Manifest, SignedJson? Signed)> ManifestAsync(
        TarReader tar,
        CancellationToken cancellationToken
    )
    {
        var first = await TarEntryReader.NextEntryAsync(tar, cancellationToken);
        if (first is not { Name: BundleLayout.Manifest, DataStream: { } data, Length: <= LargestManifest })
            throw new BundleException($"it does not begin with {BundleLayout.Manifest}");

        try
        {
            using var document = await JsonDocument.ParseAsync(data, cancellationToken: cancellationToken);
            var format = document.RootElement.GetProperty("formatVersion").GetInt32();
            if (format > BundleManifest.NewestFormat)
            {
                throw new BundleException(
                    $"its format is version {format}, made by a newer cpctl; this one reads up to version {BundleManifest.NewestFormat}"
                );
            }

            var signed = SignedJson.Of(document.RootElement, BundleManifest.SignedAs);
            var manifest = document.Deserialize(BundleJson.Default.BundleManifest) ?? throw new BundleException("its manifest is empty");

            // Check for null entries: the serializer enforces nullability for properties, but not for list elements.
            return
                manifest.Files.All(file => file is not null)
                && manifest.Snapshot.Members.Concat(manifest.Kubeadm?.LeftOut ?? []).All(text => text is not null)
                ? (manifest, signed)
                : throw new BundleException("its manifest can't be read: a list in it holds null");
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new BundleException($"its manifest can't be read: {e.Message}", e);
        }
    }

    private async Task FilesAsync(TarReader tar, BundleManifest manifest, CancellationToken cancellationToken)
    {
        while (await TarEntryReader.NextEntryAsync(tar, cancellationToken) is { } entry)
        {
            if (entry.EntryType != TarEntryType.RegularFile)
            {
                _problems.Add($"{entry.Name} is not a file");
                continue;
            }

            var hash =
                entry is { Name: BundleLayout.Snapshot, Length: > 0 } ? HashSnapshot(entry, cancellationToken)
                : entry is { Name: BundleLayout.Signers, Length: <= LargestSigners }
                    ? await SignersAsync(entry, manifest, cancellationToken)
                : entry
                    is {
                        Name: BundleLayout.PublishedRevision or BundleLayout.ControlPlane or BundleLayout.EncryptionConfig,
                        Length: <= LargestKept
                    }
                    ? Convert.ToHexStringLower(SHA256.HashData(_kept[entry.Name] = await ContentAsync(entry, cancellationToken)))
                : Convert.ToHexStringLower(
                    entry.DataStream is { } data ? await SHA256.HashDataAsync(data, cancellationToken) : SHA256.HashData([])
                );
            if (!_found.TryAdd(entry.Name, new BundleFile(entry.Name, entry.Length, hash)))
                _problems.Add($"{entry.Name} is in it twice");
        }
    }

    private string HashSnapshot(TarEntry entry, CancellationToken cancellationToken)
    {
        var (start, length) = (entry.DataOffset, entry.Length);
        var snapshot = new ByteSourceSlice(bundle, start, length);
        if (SnapshotSource is null && beside is not null && known is null)
        {
            _inspection = Task.Run(
                () => SnapshotFileInspector.ReadDatabase(new ByteSourceSlice(beside, start, length), cancellationToken),
                cancellationToken
            );
        }

        SnapshotSource ??= snapshot;
        var digest = known?.Digest ?? SnapshotHasher.Hash(snapshot, cancellationToken);
        _trailerMatches = digest.TrailerMatches;
        return digest.Sha256;
    }

    private async Task<string> SignersAsync(TarEntry entry, BundleManifest manifest, CancellationToken cancellationToken)
    {
        var bytes = await ContentAsync(entry, cancellationToken);
        try
        {
            Signers = SignerSet.FromJson(bytes);
            if (Signers.ClusterId != manifest.Cluster.Id)
                _problems.Add("the signers belong to another cluster");
        }
        catch (CryptographicException e)
        {
            _problems.Add(e.Message);
        }

        return Convert.ToHexStringLower(SHA256.HashData(bytes));
    }

    private static async Task<byte[]> ContentAsync(TarEntry entry, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream();
        await (entry.DataStream ?? Stream.Null).CopyToAsync(content, cancellationToken);
        return content.ToArray();
    }

    private void Compare(BundleManifest manifest)
    {
        foreach (var expected in manifest.Files)
        {
            if (!_found.Remove(expected.Path, out var found))
            {
                _problems.Add($"{expected.Path} is missing");
            }
            else if (found != expected)
            {
                _problems.Add(
                    $"{expected.Path} does not match the manifest: {found.SizeBytes} bytes of {expected.SizeBytes}, SHA-256 {found.Sha256}"
                );
            }
        }

        _problems.AddRange(_found.Keys.Select(path => $"{path} is not in the manifest"));
    }

    /// <summary>
    /// Determines which cluster CA the backup comes from. It checks only that the backup is signed by a CA that it contains; whether to
    /// trust that CA is the caller's decision.
    /// </summary>
    private BundleCaIdentity? Origin()
    {
        if (Signers is null)
            return null;
        var origin = new BundleCaIdentity(_signed, Signers.Cluster);
        if (origin.IsSigned && !origin.IsSignedByItsOwn)
            _problems.Add("the signature of the manifest is invalid: none of the CAs in the bundle made it");
        return origin;
    }

    private async Task<SnapshotReport?> SnapshotAsync(BundleManifest manifest, CancellationToken cancellationToken)
    {
        if (SnapshotSource is null)
        {
            _problems.Add("there is no snapshot in it");
            return null;
        }

        try
        {
            var database = known?.Database
                ?? await (_inspection ?? Task.FromResult(SnapshotFileInspector.ReadDatabase(SnapshotSource, cancellationToken)));
            var expected = manifest.Snapshot;
            var hash = database.Hash?.ToString("x", CultureInfo.InvariantCulture);
            if ((database.Revision, database.TotalEntries, hash) != (expected.Revision, expected.TotalKeys, expected.Hash))
            {
                _problems.Add(
                    $"the snapshot has revision {database.Revision}, {database.TotalEntries} keys and hash {hash ?? "none"}; "
                        + $"the manifest says {expected.Revision}, {expected.TotalKeys} and {expected.Hash}"
                );
            }

            return new SnapshotReport(database, _trailerMatches);
        }
        catch (InvalidDataException e)
        {
            _problems.Add($"the snapshot: {e.Message}");
            return null;
        }
    }
}

/// <param name="Database">The result of inspecting the snapshot whose SHA-256 is in the manifest.</param>
/// <param name="Digest">The snapshot's hash, if it was already read back from this same bundle file; otherwise null.</param>
internal sealed record CachedSnapshotCheckResults(DatabaseReport Database, SnapshotDigest? Digest);

/// <summary>The result of verifying a backup bundle: its contents and the problems found.</summary>
/// <param name="Problems">Differences from the manifest; empty for a good bundle.</param>
/// <param name="Snapshot">Null if the snapshot is missing or unreadable.</param>
public sealed record BundleVerifyResult(BundleManifest Manifest, IReadOnlyList<string> Problems, SnapshotReport? Snapshot)
{
    /// <summary>The CA that the bundle comes from; null when the bundle's CAs and keys can't be read.</summary>
    public BundleCaIdentity? Origin { get; init; }

    /// <summary>All findings about the backup: its <see cref="Problems"/>, followed by the damage in its etcd snapshot.</summary>
    public IEnumerable<string> ProblemsAndDamage => Problems.Concat(Snapshot?.Damage.Select(damage => damage.What) ?? []);

    public bool IsGood => Problems.Count == 0 && Snapshot is { IsIntact: true };
}
