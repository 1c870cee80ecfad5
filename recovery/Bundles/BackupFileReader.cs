using Cpctl.Etcd.Database;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>Detects the kind of a backup file and reads it.</summary>
internal static class BackupFileReader
{
    private const int TarMagicAt = 257;

    /// <exception cref="IOException">It can't be read.</exception>
    public static BackupFileKind KindOf(string path)
    {
        using var file = new FileByteSource(path);
        var magic = "ustar"u8;
        Span<byte> head = stackalloc byte[TarMagicAt + magic.Length];
        var text = head[..file.Read(head, 0)];
        return text.StartsWith("age-encryption.org/"u8) ? BackupFileKind.EncryptedBundle
            : text.StartsWith("-----BEGIN AGE ENCRYPTED FILE-----"u8) ? BackupFileKind.Armored
            : text.Length == head.Length && text[TarMagicAt..].SequenceEqual(magic) ? BackupFileKind.PlaintextBundle
            : BackupFileKind.Snapshot;
    }

    /// <param name="identities">The keys to try on an encrypted bundle.</param>
    /// <exception cref="BundleException">The file is not a bundle, or has a newer format.</exception>
    /// <exception cref="AgeException">It can't be decrypted.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static Task<BundleVerifyResult> ReadBundleAsync(
        string path,
        IReadOnlyCollection<IAgeIdentity> identities,
        CancellationToken cancellationToken
    ) =>
        BundleReader.ReadFileAsync(
            path,
            KindOf(path) == BackupFileKind.EncryptedBundle ? stanzas => AgeHeader.Unwrap(stanzas, identities) : null,
            cancellationToken
        );
}

/// <summary>The kind of a backup file, detected from its first bytes.</summary>
internal enum BackupFileKind
{
    /// <summary>Any file that is no cpctl backup bundle: a plain etcd snapshot, if it is a backup at all.</summary>
    Snapshot,

    /// <summary>A backup bundle that is encrypted with age.</summary>
    EncryptedBundle,

    /// <summary>An unencrypted bundle.</summary>
    PlaintextBundle,

    /// <summary>An age-encrypted file in ASCII armor (PEM-like text), which cpctl does not write.</summary>
    Armored,
}
