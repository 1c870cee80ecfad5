using System.Formats.Tar;
using System.Text.Json;
using Cpctl.Etcd.Database;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// The start of a bundle's tar archive: the manifest, the small files and the etcd snapshot's tar header. It depends on the snapshot's size
/// and hash, so it is written last, into space reserved for it (the gap). A pax comment, which tar ignores, pads it to that size.
/// </summary>
internal static class BundlePreamble
{
    public const int TarBlock = 512;

    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The most bytes that one file adds to a backup bundle: tar headers, padding, and its lines in the manifest.</summary>
    private const int BytesPerFile = 5 * TarBlock;

    /// <summary>Returns the bytes to reserve for these files at the start of a bundle, with one spare chunk in case they grow.</summary>
    public static int GapFor(IEnumerable<string> files) =>
        checked(
            (int)((files.Sum(file => new FileInfo(file).Length + BytesPerFile) / AgeChunkCipher.PlainSize) + 2) * AgeChunkCipher.PlainSize
        );

    /// <param name="parts">The files that the manifest lists, in that order, except the last one: the etcd snapshot.</param>
    /// <param name="signers">The keys that sign the manifest. The manifest has the hashes of all other files.</param>
    /// <exception cref="IOException">A file can't be read, or the files do not fit into the gap.</exception>
    public static byte[] Of(BundleManifest manifest, IReadOnlyList<BundleInputFile> parts, SignerSet signers, int gap)
    {
        using var head = new MemoryStream();
        using var tar = new TarWriter(head, TarEntryFormat.Pax, leaveOpen: true);
        var json = JsonSerializer.SerializeToUtf8Bytes(manifest, BundleJson.Default.BundleManifest);
        Add(BundleLayout.Manifest, new MemoryStream(SignedJson.Sign(json, BundleManifest.SignedAs, signers)));
        foreach (var part in parts)
            Add(part.Path, new MemoryStream(File.ReadAllBytes(part.Source)));

        // Try several padding sizes: a pax record includes its own length, so the first estimate can be one block off.
        var (start, snapshot) = (head.Length, manifest.Files[^1].SizeBytes);
        for (var comment = (int)(gap - start); comment >= 0; comment -= TarBlock)
        {
            head.SetLength(start);
            Add(
                BundleLayout.Snapshot,
                new ByteSourceStream(new HeaderOnlyStream(snapshot)),
                KeyValuePair.Create("comment", new string(' ', comment))
            );
            if (head.Length - Padding(snapshot) == gap)
                return head.GetBuffer()[..gap];
        }

        throw new IOException("the node's keys or revision grew while the snapshot arrived");

        void Add(string path, Stream content, params KeyValuePair<string, string>[] attributes) =>
            tar.WriteEntry(
                new PaxTarEntry(TarEntryType.RegularFile, path, attributes)
                {
                    DataStream = content,
                    Mode = Mode,
                    ModificationTime = manifest.CreatedAt,
                }
            );
    }

    /// <summary>The number of zero bytes with which tar fills the last block of a file.</summary>
    public static int Padding(long length) => (int)(-length & (TarBlock - 1));

    /// <summary>A stream that has a length but no content, so that TarWriter writes only the header and the padding.</summary>
    private sealed record HeaderOnlyStream(long Length) : IByteSource
    {
        public int Read(Span<byte> buffer, long offset) => 0;
    }
}
