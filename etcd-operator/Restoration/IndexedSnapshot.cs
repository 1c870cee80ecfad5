using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// A snapshot that caches its index of live keys. Building the index reads and decrypts the whole snapshot, so all readers share one. Not
/// thread-safe.
/// </summary>
/// <param name="snapshot">The snapshot, which must not change.</param>
/// <param name="later">Writes made after the snapshot. Walks over the keys include them; reads of the raw bytes do not.</param>
public sealed class IndexedSnapshot(IByteSource snapshot, PostSnapshotChanges? later = null) : IByteSource
{
    public long Length => snapshot.Length;

    public PostSnapshotChanges? Later => later;

    /// <summary>The cached index of live keys; null until a whole pass over the snapshot has found no damage.</summary>
    internal LiveKeyIndex? Present { get; set; }

    public int Read(Span<byte> buffer, long offset) => snapshot.Read(buffer, offset);
}
