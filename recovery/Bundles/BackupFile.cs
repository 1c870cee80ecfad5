using Cpctl.Etcd.Database;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>A file somebody holds for a backup: which kind it is, and what is in it.</summary>
internal static class BackupFile
{
    private const int TarMagicAt = 257;

    /// <exception cref="IOException">It can't be read.</exception>
    public static BackupKind KindOf(string path)
    {
        using var file = new FileBytes(path);
        var magic = "ustar"u8;
        Span<byte> head = stackalloc byte[TarMagicAt + magic.Length];
        var text = head[..file.Read(head, 0)];
        return text.StartsWith("age-encryption.org/"u8) ? BackupKind.EncryptedBundle
            : text.StartsWith("-----BEGIN AGE ENCRYPTED FILE-----"u8) ? BackupKind.Armored
            : text.Length == head.Length && text[TarMagicAt..].SequenceEqual(magic) ? BackupKind.PlaintextBundle
            : BackupKind.Snapshot;
    }

    /// <param name="identities">For an encrypted bundle: any key that may open it.</param>
    /// <exception cref="BundleException">It is no bundle, or one of a newer format.</exception>
    /// <exception cref="AgeException">It can't be decrypted.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public static Task<BundleReport> ReadBundleAsync(
        string path,
        IReadOnlyCollection<AgeIdentity> identities,
        CancellationToken cancellationToken
    ) =>
        BundleReader.ReadFileAsync(
            path,
            KindOf(path) == BackupKind.EncryptedBundle ? stanzas => AgeHeader.Unwrap(stanzas, identities) : null,
            cancellationToken
        );
}

/// <summary>What a file says it is, by its first bytes.</summary>
internal enum BackupKind
{
    /// <summary>Anything else: a snapshot of etcd, if it is a backup at all.</summary>
    Snapshot,

    /// <summary>A bundle in age's format.</summary>
    EncryptedBundle,

    /// <summary>A bundle in the clear.</summary>
    PlaintextBundle,

    /// <summary>age's text form, which cpctl does not write.</summary>
    Armored,
}
