using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using ZstdSharp;

namespace Cpctl.Recovery.Segments;

/// <summary>
/// A file with the changes of consecutive etcd revisions: a line with the <see cref="SegmentHeader"/>, then the
/// <see cref="SegmentBody"/>, compressed with zstd and encrypted with age.
/// </summary>
internal sealed class Segment
{
    private const int CompressionLevel = 3;

    private readonly SignedJson? _signed;
    private readonly int _bodyAt;

    private Segment(byte[] content, int bodyAt, SegmentHeader header, SignedJson? signed)
    {
        (Content, _bodyAt, Header, _signed) = (content, bodyAt, header, signed);
        Hash = Convert.ToHexStringLower(SHA256.HashData(content.AsSpan(0, bodyAt)));
        Name = new SegmentName(header.After, header.Last, header.Until, SegmentName.Short(header.Previous), SegmentName.Short(Hash));
    }

    public byte[] Content { get; }

    public SegmentHeader Header { get; }

    /// <summary>
    /// The SHA-256 of the header line, including its line feed. It covers the body too, because the header has the body's hash.
    /// </summary>
    public string Hash { get; }

    public SegmentName Name { get; }

    /// <param name="header">The header without the fields that describe the body.</param>
    /// <param name="recipients">Empty for an unencrypted segment.</param>
    /// <param name="fileKey">Random, and used for no other file.</param>
    public static Segment Seal(
        SegmentHeader header,
        ReadOnlySpan<byte> body,
        SignerSet signers,
        IReadOnlyList<AgeRecipient> recipients,
        byte[] fileKey
    )
    {
        using var compressor = new Compressor(CompressionLevel);
        var stored = recipients.Count == 0 ? compressor.Wrap(body) : Encrypt(compressor.Wrap(body), recipients, fileKey);
        header = header with
        {
            Encrypted = recipients.Count > 0,
            PlainBytes = body.Length,
            Sha256 = Convert.ToHexStringLower(SHA256.HashData(stored)),
        };
        var json = JsonSerializer.SerializeToUtf8Bytes(header, SegmentJson.Default.SegmentHeader);
        var line = SignedJson.Sign(json, SegmentHeader.SignedAs, signers, indented: false);
        return new Segment([.. line, (byte)'\n', .. stored], line.Length + 1, header, SignedJson.TryParse(line, SegmentHeader.SignedAs));
    }

    /// <summary>Checks that a segment file is complete and matches its file name. The caller must verify the signature.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, renamed, or of a newer format.</exception>
    public static Segment Read(SegmentName name, byte[] content)
    {
        var segment = Parse(content);
        return segment.Misnamed(name) is { } why ? throw new InvalidDataException(why)
            : Convert.ToHexStringLower(SHA256.HashData(content.AsSpan(segment._bodyAt))) != segment.Header.Sha256
                ? throw new InvalidDataException("its content is damaged")
            : segment;
    }

    /// <summary>Checks that a file's header is signed by the cluster, and matches the expected segment name and etcd cluster.</summary>
    /// <param name="start">The start of the file, with at least its first line.</param>
    /// <returns>Why the check fails; null if it passes. The body may still be damaged.</returns>
    public static string? Objection(SegmentName name, EtcdLineage history, byte[] start, IEnumerable<SignerSet> signers)
    {
        var line = start[..(Array.IndexOf(start, (byte)'\n') + 1)];
        if (SignedJson.TryParse(line, SegmentHeader.SignedAs) is not { } signed)
            return "its header is damaged";
        if (!signed.IsSignedBy(signers.SelectMany(set => set.Cluster.Trusted).Select(authority => authority.Certificate)))
            return "it is not signed by the cluster's CA";

        try
        {
            var segment = Parse(line);
            return segment.Misnamed(name) ?? segment.Misplaced(history);
        }
        catch (InvalidDataException)
        {
            // Accept a header that the cluster signed but this release can't parse, because a newer cpctl wrote it.
            return null;
        }
    }

    /// <returns>Why the segment belongs to another etcd cluster; null if it belongs to the given one.</returns>
    public string? Misplaced(EtcdLineage history) =>
        Header.History is var found && found == history
            ? null
            : $"it is of cluster {found.Cluster}, etcd {found.EtcdClusterId}, epoch {found.Epoch}";

    public bool IsSignedBy(SignerSet signers) =>
        _signed?.IsSignedBy(signers.Cluster.Trusted.Select(authority => authority.Certificate)) == true;

    /// <summary>Decrypts and decompresses the body. Check the signature first: the header decides how much memory that takes.</summary>
    /// <param name="unwrap">Returns the file key.</param>
    /// <exception cref="InvalidDataException">The body can't be read, or is encrypted for other keys.</exception>
    public SegmentBody Open(Func<IReadOnlyList<AgeStanza>, byte[]?> unwrap)
    {
        try
        {
            using var decompressor = new Decompressor();
            var plain = new byte[Header.PlainBytes];
            return decompressor.Unwrap(Header.Encrypted ? Decrypt(unwrap) : Content.AsSpan(_bodyAt), plain.AsSpan()) == plain.Length
                ? new SegmentBody(plain)
                : throw new InvalidDataException("its content is too short");
        }
        catch (Exception e) when (e is AgeException or ZstdException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    private static Segment Parse(byte[] content)
    {
        var bodyAt = Array.IndexOf(content, (byte)'\n') + 1;
        try
        {
            using var document = JsonDocument.Parse(content.AsMemory(0, bodyAt));
            if (document.RootElement.GetProperty("formatVersion").GetInt32() is > SegmentHeader.NewestFormat and var format)
                throw new InvalidDataException($"its format is version {format}, of a newer cpctl");

            var header = document.Deserialize(SegmentJson.Default.SegmentHeader)!;
            return new Segment(content, bodyAt, header, SignedJson.Of(document.RootElement, SegmentHeader.SignedAs));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new InvalidDataException("its header is damaged", e);
        }
    }

    private string? Misnamed(SegmentName name) => Name == name ? null : $"it was changed or renamed: its header is that of {Name}";

    private static Span<byte> Encrypt(ReadOnlySpan<byte> plain, IReadOnlyList<AgeRecipient> recipients, byte[] fileKey)
    {
        using var output = new MemoryStream();
        using var age = new AgeWriter(output, fileKey, recipients);
        age.Write(plain);
        age.Complete();
        return output.GetBuffer().AsSpan(0, (int)output.Length);
    }

    private byte[] Decrypt(Func<IReadOnlyList<AgeStanza>, byte[]?> unwrap)
    {
        using var payload = AgePayload.Open(new InMemoryByteSource(Content.AsMemory(_bodyAt)), unwrap);
        var compressed = new byte[payload.Length];
        payload.Read(compressed, 0);
        return compressed;
    }

    private sealed class InMemoryByteSource(ReadOnlyMemory<byte> bytes) : IByteSource
    {
        public long Length => bytes.Length;

        public int Read(Span<byte> buffer, long offset)
        {
            var rest = bytes.Span[(int)Math.Min(offset, Length)..];
            rest = rest[..Math.Min(rest.Length, buffer.Length)];
            rest.CopyTo(buffer);
            return rest.Length;
        }
    }
}
