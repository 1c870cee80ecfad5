using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Drills;

/// <summary>A Secret as stored in a backup's etcd snapshot, which a test restore must be able to read.</summary>
/// <param name="Revision">The revision of its last write, which is its resource version in the API.</param>
/// <param name="EncryptedBy">The value's encryption prefix, including the key name; null if it is not encrypted.</param>
internal sealed record BackedUpSecret(string Namespace, string Name, long Revision, string? EncryptedBy)
{
    private const int PrefixParts = 5;
    private const int LongestPrefix = 512;

    private static readonly byte[] Encrypted = Encoding.ASCII.GetBytes(EncryptionConfiguration.EncryptedPrefix);

    /// <returns>Null if the key is not that of a Secret.</returns>
    public static BackedUpSecret? TryRead(ReadOnlySpan<byte> key, long revision, ReadOnlySpan<byte> value)
    {
        if (!WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.Secrets))
            return null;
        var path = Encoding.UTF8.GetString(key[WellKnownEtcdKeys.Secrets.Length..]).Split('/');
        return path is [var ns, var name] ? new BackedUpSecret(ns, name, revision, Prefix(value)) : null;
    }

    // Returns a value's encryption prefix, k8s:enc:PROVIDER:v1:KEY. Source: apiserver's encryptionconfig/config.go.
    private static string? Prefix(ReadOnlySpan<byte> value)
    {
        if (!value.StartsWith(Encrypted))
            return null;
        var text = Encoding.Latin1.GetString(value[..Math.Min(value.Length, LongestPrefix)]);
        return string.Join(':', text.Split(':', PrefixParts + 1).Take(PrefixParts));
    }
}
