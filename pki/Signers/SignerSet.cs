using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Signers;

/// <summary>
/// All of a cluster's CAs and keys, whose holder has full control of the cluster. Stored with mode 0600 on control-plane nodes, and in the
/// API only encrypted to those nodes' keys.
/// </summary>
public sealed class SignerSet
{
    private const int MostEarlierRotations = 100;

    public required Guid ClusterId { get; init; }
    public required CaKeyRing Cluster { get; init; }
    public required CaKeyRing Etcd { get; init; }
    public required CaKeyRing FrontProxy { get; init; }
    public required ServiceAccountKeys ServiceAccounts { get; init; }
    public required EncryptionKeys Encryption { get; init; }

    /// <summary>The number of changes to the CAs and keys since bootstrap. A higher generation is newer.</summary>
    public long Generation { get; init; }

    /// <summary>
    /// The id of the last key rotation that began; null before the first. It keeps a completed rotation from running again when the
    /// ControlPlane is recreated with the request's annotation but without its status.
    /// </summary>
    public string? RotationId { get; init; }

    /// <summary>
    /// The ids of earlier rotations, at most <see cref="MostEarlierRotations"/>. Applying an old saved ControlPlane would otherwise repeat
    /// one of them.
    /// </summary>
    public IReadOnlyList<string> EarlierRotationIds { get; init; } = [];

    /// <summary>
    /// Whether the Secret that distributes these CAs and keys is known to be signed. If so, the node rejects an unsigned Secret. False for
    /// keys stored before cpctl signed that Secret.
    /// </summary>
    public bool IsAuthenticated { get; init; }

    /// <summary>Generates all CAs and keys of a new cluster, with a new cluster id.</summary>
    public static SignerSet Create(PkiSettings settings, TimeProvider time) => Create(settings, CaImportResult.None, time);

    /// <summary>Creates a new cluster's CAs and keys with a new cluster id, using any user-supplied CAs.</summary>
    public static SignerSet Create(PkiSettings settings, CaImportResult brought, TimeProvider time)
    {
        CaKeyRing Ring(CaKind kind) =>
            new()
            {
                Active = brought.Authorities.GetValueOrDefault(kind)
                    ?? CaKeyPair.Create(kind, settings.KeyAlgorithm, settings.AuthorityValidity, time),
            };

        return new SignerSet
        {
            ClusterId = Guid.NewGuid(),
            Cluster = Ring(CaKind.Cluster),
            Etcd = Ring(CaKind.Etcd),
            FrontProxy = Ring(CaKind.FrontProxy),
            ServiceAccounts = new ServiceAccountKeys { Active = PrivateKey.Create(settings.KeyAlgorithm) },
            Encryption = new EncryptionKeys { Active = EncryptionKey.Create(settings, time) },
            IsAuthenticated = true,
        };
    }

    public CaKeyRing this[CaKind kind] =>
        kind switch
        {
            CaKind.Cluster => Cluster,
            CaKind.Etcd => Etcd,
            CaKind.FrontProxy => FrontProxy,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

    /// <summary>Returns the next generation of this set, with one CA's active, next and retired keys replaced.</summary>
    public SignerSet With(CaKind kind, CaKeyRing ring) =>
        Next(
            cluster: kind == CaKind.Cluster ? ring : null,
            etcd: kind == CaKind.Etcd ? ring : null,
            frontProxy: kind == CaKind.FrontProxy ? ring : null
        );

    /// <summary>Returns the next generation of this set, with the given encryption keys added for decryption only.</summary>
    public SignerSet WithRetired(IEnumerable<EncryptionKey> keys) =>
        With(
            new EncryptionKeys
            {
                Active = Encryption.Active,
                Next = Encryption.Next,
                Retired = [.. Encryption.Retired, .. keys],
            }
        );

    /// <summary>Returns the next generation of this set, with the service-account keys replaced.</summary>
    internal SignerSet With(ServiceAccountKeys keys) => Next(serviceAccounts: keys);

    /// <summary>Returns the next generation of this set, with the encryption-at-rest keys replaced.</summary>
    internal SignerSet With(EncryptionKeys keys) => Next(encryption: keys);

    /// <summary>
    /// Returns the same keys and generation, with the flag that makes a node reject unsigned versions of the Secret that distributes them.
    /// </summary>
    internal SignerSet AsAuthenticated() => IsAuthenticated ? this : Copy(Generation);

    /// <summary>Reads signers.json, or null when this node has none.</summary>
    /// <exception cref="CryptographicException">The file exists but is unreadable; it must never be overwritten.</exception>
    public static SignerSet? TryLoad(NodePaths paths) =>
        File.Exists(paths.SignersFile) ? FromJson(File.ReadAllBytes(paths.SignersFile)) : null;

    /// <summary>Writes signers.json, 0600 in a directory of 0700.</summary>
    /// <returns>False when the file was already up to date.</returns>
    public bool Save(NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.SignersDirectory, FileModes.SecretDirectory);
        return AtomicFile.Write(paths.SignersFile, ToJson(), FileModes.Secret);
    }

    /// <summary>
    /// Serializes the set with unencrypted private keys. Use it only for <see cref="Save"/> and for encrypting to a node.
    /// </summary>
    public byte[] ToJson() =>
        JsonSerializer.SerializeToUtf8Bytes(ClusterKeySetMapper.ToDocument(this), ClusterKeySetJson.Default.ClusterKeySetDocument);

    /// <exception cref="CryptographicException">The JSON is not a complete set of a cluster's CAs and keys.</exception>
    public static SignerSet FromJson(ReadOnlySpan<byte> json)
    {
        try
        {
            var document = JsonSerializer.Deserialize(json, ClusterKeySetJson.Default.ClusterKeySetDocument)
                ?? throw new CryptographicException("the signers are empty");
            return ClusterKeySetMapper.FromDocument(document);
        }
        catch (Exception e) when (e is JsonException or FormatException or ArgumentException)
        {
            // It is safe to include the parser's message: it gives a position, never the content, so it reveals no key.
            throw new CryptographicException($"the signers cannot be read: {e.Message}", e);
        }
    }

    /// <summary>Returns the same keys and generation, recording that the rotation with this id has begun.</summary>
    internal SignerSet BegunFor(string rotationId) => Copy(Generation, rotationId: rotationId);

    /// <summary>Whether the rotation with this id has already begun, in this generation of the set or an earlier one.</summary>
    internal bool HasBegun(string rotationId) =>
        rotationId == RotationId || EarlierRotationIds.Contains(rotationId, StringComparer.Ordinal);

    private SignerSet Next(
        CaKeyRing? cluster = null,
        CaKeyRing? etcd = null,
        CaKeyRing? frontProxy = null,
        ServiceAccountKeys? serviceAccounts = null,
        EncryptionKeys? encryption = null
    ) => Copy(Generation + 1, cluster, etcd, frontProxy, serviceAccounts, encryption);

    private SignerSet Copy(
        long generation,
        CaKeyRing? cluster = null,
        CaKeyRing? etcd = null,
        CaKeyRing? frontProxy = null,
        ServiceAccountKeys? serviceAccounts = null,
        EncryptionKeys? encryption = null,
        string? rotationId = null
    ) =>
        new()
        {
            ClusterId = ClusterId,
            Cluster = cluster ?? Cluster,
            Etcd = etcd ?? Etcd,
            FrontProxy = frontProxy ?? FrontProxy,
            ServiceAccounts = serviceAccounts ?? ServiceAccounts,
            Encryption = encryption ?? Encryption,
            Generation = generation,
            RotationId = rotationId ?? RotationId,
            EarlierRotationIds =
                rotationId is null || RotationId is null || rotationId == RotationId
                    ? EarlierRotationIds
                    : [.. EarlierRotationIds.Append(RotationId).TakeLast(MostEarlierRotations)],
            IsAuthenticated = true,
        };

    public override string ToString() => $"signers of cluster {ClusterId}";
}
