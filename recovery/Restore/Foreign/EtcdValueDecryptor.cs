using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>Decrypts etcd values that an API server encrypted at rest, with the key that each value's prefix names.</summary>
internal sealed class EtcdValueDecryptor(IReadOnlyList<EncryptionKey> keys)
{
    private readonly ILookup<string, EncryptionKey> _keys = keys.ToLookup(EncryptionConfiguration.ValuePrefix, StringComparer.Ordinal);

    public bool Knows(EncryptionPrefix encrypted) => _keys.Contains(encrypted.Prefix);

    /// <param name="place">The value's key in etcd.</param>
    /// <returns>The plaintext and the key that decrypted it; both null if no key does.</returns>
    public (byte[]? Content, EncryptionKey? Key) Open(EncryptionPrefix encrypted, ReadOnlySpan<byte> place, ReadOnlySpan<byte> value)
    {
        var payload = value[encrypted.Length..];
        foreach (var key in _keys[encrypted.Prefix])
        {
            if (EtcdValueCipher.TryOpen(key, payload, place) is { } content)
                return (content, key);
        }

        return (null, null);
    }
}
