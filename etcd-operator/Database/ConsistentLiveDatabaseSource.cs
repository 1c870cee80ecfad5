using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Database;

/// <summary>
/// A running etcd member's database as one read transaction sees it. The file's meta pages change with every write, so they are taken from
/// the start of a snapshot stream. All other pages are read from the file: bbolt reuses none while the snapshot's transaction is open.
/// </summary>
/// <param name="start">The first bytes of the snapshot, at least both meta pages.</param>
public sealed class ConsistentLiveDatabaseSource(ReadOnlyMemory<byte> start, IByteSource file) : IByteSource
{
    /// <summary>The minimum database size. A smaller snapshot could fit in the socket buffers and end its transaction early.</summary>
    public const long SmallestBytes = 64 << 20;

    /// <summary>Enough bytes for both meta pages at the largest page size on Linux, 64 KiB.</summary>
    private const int MetaPagesBytes = 128 << 10;

    public long Length => file.Length;

    /// <summary>
    /// Reads a consistent state from a member's database file without copying it. Starts a snapshot and pauses the download, which keeps
    /// the member's read transaction open. The database's size must be at least <see cref="SmallestBytes"/>.
    /// </summary>
    /// <returns>The result of reading; null if the snapshot stream ended before both meta pages arrived.</returns>
    /// <exception cref="IOException">The file can't be opened.</exception>
    public static async Task<T?> ReadAsync<T>(
        EtcdMemberClient member,
        string path,
        Func<IByteSource, T> read,
        CancellationToken cancellationToken
    )
        where T : class
    {
        using var received = new MemoryStream();
        T? result = null;
        await member.ReadSnapshotAsync(
            async part =>
            {
                await received.WriteAsync(part, cancellationToken);
                if (received.Length < MetaPagesBytes)
                    return true;

                // Open the file only after the snapshot has begun: defragmentation replaces the file, but not during a transaction.
                using var database = new FileByteSource(path);
                result = read(new ConsistentLiveDatabaseSource(received.ToArray(), database));
                return false;
            },
            cancellationToken
        );
        return result;
    }

    public int Read(Span<byte> buffer, long offset)
    {
        var read = file.Read(buffer, offset);
        if (offset < start.Length)
            start.Span.Slice((int)offset, Math.Min(read, start.Length - (int)offset)).CopyTo(buffer);
        return read;
    }
}
