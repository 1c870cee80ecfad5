using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Database;

/// <summary>
/// The database of a running member as one read transaction sees it. The file's meta pages change with every write, so they come from the
/// start of a snapshot. All other pages come from the file: bbolt reuses none of them while that snapshot's transaction is open.
/// </summary>
/// <param name="start">The first bytes of the snapshot, at least both meta pages.</param>
public sealed class PinnedDatabase(ReadOnlyMemory<byte> start, IByteSource file) : IByteSource
{
    /// <summary>A smaller snapshot might fit into the connection's buffers, so that its transaction ends too early.</summary>
    public const long SmallestBytes = 64 << 20;

    /// <summary>Two of the largest pages that Linux has.</summary>
    private const int MetaPagesBytes = 128 << 10;

    public long Length => file.Length;

    /// <summary>
    /// Reads a consistent state from a member's own file, without a copy. It starts a snapshot and stops receiving it, which keeps the
    /// member's read transaction open. The database must have at least <see cref="SmallestBytes"/>.
    /// </summary>
    /// <returns>Null if the snapshot ended before its meta pages.</returns>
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

                // Opened only now, because a defragmentation replaces the file, but not while a transaction is open.
                using var database = new FileByteSource(path);
                result = read(new PinnedDatabase(received.ToArray(), database));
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
