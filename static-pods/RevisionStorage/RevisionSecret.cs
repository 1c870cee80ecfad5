using System.Globalization;
using System.IO.Compression;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.RevisionStorage;

/// <summary>
/// Stores a revision as the immutable Secret cpctl-system/revision-N. A single object makes it atomic. It is a Secret because users' flags
/// may be confidential; it is encrypted at rest, and only agents and operators may read it.
/// </summary>
public static class RevisionSecret
{
    public const string Namespace = WellKnownNames.SystemNamespace;
    public const string Type = "cpctl.dev/revision";

    /// <summary>Selects revision Secrets in list and watch requests.</summary>
    public const string LabelSelector = "cpctl.dev/revision-hash";

    private const string NamePrefix = "revision-";
    private const string PlainKey = "revision.json";
    private const string CompressedKey = "revision.json.gz";

    /// <summary>The size in bytes from which a revision is compressed. Smaller ones stay readable with kubectl.</summary>
    private const int CompressFrom = 128 * 1024;

    /// <summary>The API server's limit for all data of a Secret.</summary>
    private const int MaxBytes = 1024 * 1024;

    /// <summary>
    /// Limits the decompressed size: anyone who may write Secrets could compress a gigabyte into one that every agent and operator reads.
    /// </summary>
    private const int MaxUnpackedBytes = 16 * MaxBytes;

    public static string NameOf(long number) => NamePrefix + number.ToString(CultureInfo.InvariantCulture);

    /// <param name="signers">The keys that sign the revision, so that nodes accept it; null if this node has none.</param>
    /// <exception cref="CpctlException">The content is too large for a Secret.</exception>
    public static Secret Of(Revision revision, SignerSet? signers)
    {
        var bytes = RevisionJson.Write(revision);
        var compress = bytes.Length >= CompressFrom;
        var data = compress ? Compress(bytes) : bytes;
        if (data.Length >= MaxBytes)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"revision {revision.Number} can't be stored",
                $"it has {data.Length} bytes after compression, and a Secret can hold {MaxBytes}",
                "Shorten the audit policy or the scheduler configuration."
            );
        }

        return new Secret
        {
            Metadata = new ObjectMeta
            {
                Name = NameOf(revision.Number),
                Namespace = Namespace,
                Labels = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    // Truncate the hash, because a label's value has at most 63 characters.
                    [LabelSelector] = revision.Content.Hash[..40],
                },
                Annotations = signers is null
                    ? null
                    : new Dictionary<string, string>(StringComparer.Ordinal)
                    {
                        [RevisionSignatures.Annotation] = RevisionSignatures.Sign(revision, signers),
                    },
            },
            Type = Type,
            Immutable = true,
            Data = new Dictionary<string, byte[]>(StringComparer.Ordinal) { [compress ? CompressedKey : PlainKey] = data },
        };
    }

    /// <exception cref="InvalidDataException">The Secret holds no revision, or one that was tampered with.</exception>
    public static Revision Read(Secret secret)
    {
        var revision = RevisionJson.Read(Content(secret));
        return secret.Metadata.Name == NameOf(revision.Number)
            ? revision
            : throw new InvalidDataException($"Secret {secret.Metadata.Name} holds revision {revision.Number}");
    }

    /// <summary>Reads a revision and verifies that a node may apply it.</summary>
    /// <param name="own">The CA keys on this node's disk, which verify the revision; null if there are none yet.</param>
    /// <exception cref="InvalidDataException">The Secret holds no revision, or one that no operator of this cluster created.</exception>
    public static Revision ReadVerified(Secret secret, SignerSet? own)
    {
        var revision = Read(secret);
        return RevisionSignatureResult.Of(secret, revision, own) is RevisionSignatureResult.Untrusted foreign
            ? throw new InvalidDataException(
                $"Secret {Namespace}/{secret.Metadata.Name} is not used: {foreign.Why}. "
                    + "The leading operator signs it or recreates it (see docs/security.md). "
                    + "During an upgrade, an older operator that does not sign may lead: "
                    + "restart it with `cpctl node restart NODE cpctl-operator`, so that another one leads"
            )
            : revision;
    }

    /// <summary>The number in a Secret's name; null if the Secret is not a revision.</summary>
    public static long? NumberOf(Secret secret) =>
        secret.Type == Type
        && secret.Metadata.Name?.StartsWith(NamePrefix, StringComparison.Ordinal) == true
        && long.TryParse(secret.Metadata.Name.AsSpan(NamePrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private static byte[] Content(Secret secret)
    {
        if (secret.Data?.TryGetValue(PlainKey, out var plain) == true)
            return plain;

        return secret.Data?.TryGetValue(CompressedKey, out var compressed) == true
            ? Decompress(compressed)
            : throw new InvalidDataException($"Secret {secret.Metadata.Name} holds neither {PlainKey} nor {CompressedKey}");
    }

    private static byte[] Compress(byte[] bytes)
    {
        using var target = new MemoryStream();
        using (var gzip = new GZipStream(target, CompressionLevel.SmallestSize))
            gzip.Write(bytes);

        return target.ToArray();
    }

    private static byte[] Decompress(byte[] bytes)
    {
        using var gzip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        using var target = new MemoryStream();
        var buffer = new byte[CompressFrom];
        for (int read; (read = gzip.Read(buffer)) > 0; target.Write(buffer, 0, read))
        {
            if (target.Length > MaxUnpackedBytes)
                throw new InvalidDataException($"it holds more than {MaxUnpackedBytes} bytes when it is unpacked");
        }

        return target.ToArray();
    }
}
