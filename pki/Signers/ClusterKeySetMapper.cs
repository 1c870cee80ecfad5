using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

/// <summary>Converts the cluster's CAs and keys to and from the JSON document in signers.json.</summary>
internal static class ClusterKeySetMapper
{
    private const int Version = 1;

    /// <summary>
    /// The format version of signers.json when keys encrypt other resources besides Secrets. The higher version makes an older cpctl reject
    /// the file. It would otherwise drop the list of resources on saving, and its API server could not decrypt those objects.
    /// </summary>
    private const int VersionWithResources = 2;

    /// <summary>The format version of signers.json with KMS keys. An older cpctl would mistake them for damaged local keys.</summary>
    private const int VersionWithKms = 3;

    /// <summary>The format version of signers.json when it has <see cref="EncryptionKey.None"/>, which an older cpctl can't read.</summary>
    private const int VersionWithoutEncryption = 4;

    internal static ClusterKeySetDocument ToDocument(SignerSet signers) =>
        new()
        {
            Version = VersionOf(signers.Encryption),
            ClusterId = signers.ClusterId,
            Cluster = Ring(signers.Cluster),
            Etcd = Ring(signers.Etcd),
            FrontProxy = Ring(signers.FrontProxy),
            ServiceAccounts = new ServiceAccountKeysDocument
            {
                Active = signers.ServiceAccounts.Active.ToPem(),
                Next = signers.ServiceAccounts.Next?.ToPem(),
                RetiredPublicKeys = signers.ServiceAccounts.RetiredPublicKeys,
            },
            Encryption = new EncryptionKeysDocument
            {
                Active = Key(signers.Encryption.Active),
                Next = signers.Encryption.Next is { } next ? Key(next) : null,
                Retired = [.. signers.Encryption.Retired.Select(Key)],
            },
            Generation = signers.Generation,
            RotationId = signers.RotationId,
            EarlierRotationIds = signers.EarlierRotationIds is { Count: > 0 } earlier ? earlier : null,
            Authenticated = signers.IsAuthenticated ? true : null,
        };

    internal static SignerSet FromDocument(ClusterKeySetDocument document) =>
        document.Version is < Version or > VersionWithoutEncryption
            ? throw new CryptographicException(
                $"the signers have format {document.Version}; this cpctl reads up to {VersionWithoutEncryption}"
            )
            : new SignerSet
            {
                ClusterId = document.ClusterId,
                Cluster = Ring(document.Cluster),
                Etcd = Ring(document.Etcd),
                FrontProxy = Ring(document.FrontProxy),
                ServiceAccounts = new ServiceAccountKeys
                {
                    Active = PrivateKey.FromPem(document.ServiceAccounts.Active),
                    Next = document.ServiceAccounts.Next is { } next ? PrivateKey.FromPem(next) : null,
                    RetiredPublicKeys = [.. RejectNulls(document.ServiceAccounts.RetiredPublicKeys)],
                },
                Encryption = new EncryptionKeys
                {
                    Active = Key(document.Encryption.Active),
                    Next = document.Encryption.Next is { } nextKey ? Key(nextKey) : null,
                    Retired = [.. RejectNulls(document.Encryption.Retired).Select(Key)],
                },
                Generation = document.Generation,
                RotationId = document.RotationId,
                EarlierRotationIds = [.. RejectNulls(document.EarlierRotationIds ?? [])],
                IsAuthenticated = document.Authenticated == true,
            };

    private static int VersionOf(EncryptionKeys keys) =>
        keys.All.Any(key => key.Provider == EncryptionProvider.Identity) ? VersionWithoutEncryption
        : keys.All.Any(key => key.Kms is not null) ? VersionWithKms
        : keys.All.Any(key => key.Resources.Count > 0) ? VersionWithResources
        : Version;

    private static AuthorityKeyRingDocument Ring(CaKeyRing ring) =>
        new()
        {
            Active = One(ring.Active),
            Next = ring.Next is { } next ? One(next) : null,
            Retired = [.. ring.Retired.Select(One)],
        };

    private static CaKeyRing Ring(AuthorityKeyRingDocument ring) =>
        new()
        {
            Active = One(ring.Active),
            Next = ring.Next is { } next ? One(next) : null,
            Retired = [.. RejectNulls(ring.Retired).Select(One)],
        };

    /// <summary>Rejects null list elements: the serializer enforces nullability only for fields.</summary>
    private static IEnumerable<T> RejectNulls<T>(IEnumerable<T> list)
        where T : class =>
        list.Select(one => one ?? throw new CryptographicException("the signers cannot be read: a list in them holds null"));

    internal static AuthorityDocument One(CaKeyPair authority) =>
        new()
        {
            Certificate = authority.CertificatePem,
            Issuers = authority.IssuersPem,
            Key = authority.Key.ToPem(),
        };

    internal static CaKeyPair One(AuthorityDocument document) => CaKeyPair.FromPem(document.Certificate + document.Issuers, document.Key);

    private static EncryptionKeyDocument Key(EncryptionKey key) =>
        new()
        {
            Name = key.Name,
            Provider = key.Provider,
            Secret = key.Secret,
            Resources = key.Resources is { Count: > 0 } resources ? resources : null,
            Kms = key.Kms,
        };

    private static EncryptionKey Key(EncryptionKeyDocument key)
    {
        IReadOnlyList<string> resources = [.. RejectNulls(key.Resources ?? [])];
        return key.Kms is { } kms
            ? new EncryptionKey(key.Name, kms) { Resources = resources }
            : new EncryptionKey(key.Name, key.Provider, key.Secret) { Resources = resources };
    }
}
