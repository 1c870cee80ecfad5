using System.Globalization;
using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

/// <summary>A key for encryption at rest. Every encrypted value names its key, so a key's name must never be reused.</summary>
public sealed class EncryptionKey
{
    public EncryptionKey(string name, EncryptionProvider provider, byte[] secret)
    {
        (Name, Provider) = (name, provider);
        Secret = IsSize(provider, secret.Length)
            ? secret
            : throw new CryptographicException("an encryption key has 32 bytes, one of AES may have 16 or 24");
    }

    /// <summary>Creates a key that a KMS holds; cpctl never sees its secret.</summary>
    public EncryptionKey(string name, KmsSpec kms)
    {
        (Name, Provider, Kms) = (name, EncryptionProvider.Kms, kms);
        Secret = [];
    }

    /// <summary>A placeholder key for a cluster without encryption at rest, so that a rotation can replace it like any other key.</summary>
    public static EncryptionKey None { get; } = new("none", EncryptionProvider.Identity, []);

    public string Name { get; }

    public EncryptionProvider Provider { get; }

    /// <summary>The key material: 32 bytes, though an imported AES key may have 16 or 24. Empty for a KMS key.</summary>
    public byte[] Secret { get; }

    /// <summary>The plugin of the KMS that holds the key; null for a local key in <see cref="Secret"/>.</summary>
    public KmsSpec? Kms { get; }

    /// <summary>
    /// The resources that the key encrypts besides Secrets, named as in the API server's configuration. The set never changes: a new set
    /// needs a new key, so that every API server can decrypt a resource before any encrypts it.
    /// </summary>
    public IReadOnlyList<string> Resources { get; init; } = [];

    /// <summary>Whether the encryption provider accepts a key of this length in bytes.</summary>
    public static bool IsSize(EncryptionProvider provider, int length) =>
        provider switch
        {
            EncryptionProvider.Kms => false,
            EncryptionProvider.Identity => length == 0,
            EncryptionProvider.Secretbox => length == 32,
            _ => length is 16 or 24 or 32,
        };

    /// <param name="resource">"secrets", or another name as in <see cref="Resources"/>.</param>
    internal bool Encrypts(string resource) =>
        Provider != EncryptionProvider.Identity
        && (resource == EncryptionKeys.Secrets || Resources.Contains(resource, StringComparer.Ordinal));

    /// <summary>Creates a local key, even if the spec names a KMS: a new cluster cannot know yet whether the plugin responds.</summary>
    public static EncryptionKey Create(PkiSettings settings, TimeProvider time) =>
        new(NewName("key", time), settings.EncryptionProvider, RandomNumberGenerator.GetBytes(32)) { Resources = Ordered(settings) };

    /// <summary>Creates a rotation's next key: a KMS key under a new name if the settings name a KMS, otherwise a local key.</summary>
    internal static EncryptionKey CreateNext(PkiSettings settings, TimeProvider time) =>
        settings.Kms is { } kms
            ? new EncryptionKey(NewName(kms.Name, time), kms) { Resources = Ordered(settings) }
            : Create(settings, time);

    public override string ToString() => $"encryption key {Name} ({Provider})";

    private static string NewName(string start, TimeProvider time)
    {
        var day = time.GetUtcNow().ToString("yyyyMMdd", CultureInfo.InvariantCulture);
        return $"{start}-{day}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
    }

    private static string[] Ordered(PkiSettings settings) => [.. settings.EncryptedResources.Order(StringComparer.Ordinal)];
}
