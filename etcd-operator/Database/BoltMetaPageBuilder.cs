using System.Buffers.Binary;

namespace Cpctl.Etcd.Database;

/// <summary>Builds the two meta pages that a new bbolt file begins with, as <see cref="BoltMeta"/> reads them.</summary>
internal static class BoltMetaPageBuilder
{
    public const int Count = 2;

    private const int Kind = 4;

    /// <param name="root">Page of the root bucket.</param>
    /// <param name="pages">How many pages the file has.</param>
    public static byte[] Of(int pageSize, ulong root, ulong pages)
    {
        var bytes = new byte[pageSize * Count];
        for (var i = 0; i < Count; i++)
        {
            var page = bytes.AsSpan(i * pageSize, pageSize);
            BinaryPrimitives.WriteUInt64LittleEndian(page, (ulong)i);
            BinaryPrimitives.WriteUInt16LittleEndian(page[8..], Kind);

            // Give both meta pages the same root page; bbolt uses the meta page with the higher transaction id.
            BoltMeta.Write(page, new BoltMeta(pageSize, root, BoltMeta.NoFreeList, pages, (ulong)i));
        }

        return bytes;
    }
}
