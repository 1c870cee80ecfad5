using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// The etcd changes that follow a snapshot. They are kept in an unlinked temporary file, and memory holds only the offset of each key's
/// last change. Not thread-safe.
/// </summary>
public sealed class PostSnapshotChanges : IDisposable
{
    private readonly ChunkedHashMap<(ulong, ulong), long> _last = new();
    private readonly FileStream _file;
    private readonly BinaryWriter _writer;
    private RevisionKey _newest;

    /// <exception cref="IOException">The directory is not writable.</exception>
    public PostSnapshotChanges(string directory)
    {
        var path = Path.Combine(directory, $"cpctl-changes-{Guid.NewGuid():N}");
        _file = new FileStream(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.ReadWrite,
                UnixCreateMode = FileModes.Secret,
                BufferSize = 1 << 16,
            }
        );
        _writer = new BinaryWriter(_file);
        File.Delete(path);
    }

    /// <summary>The total size of the changes, which is an upper bound of what they add to a database.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds the next change. All changes are added before the first is read.</summary>
    /// <param name="revision">Not lower than that of the previous change, and higher than the snapshot's.</param>
    /// <param name="pair">The mvccpb.KeyValue.</param>
    /// <exception cref="InvalidDataException">It is not a KeyValue.</exception>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Add(long revision, bool isDeletion, ReadOnlySpan<byte> pair)
    {
        _newest = new RevisionKey(revision, revision == _newest.Main ? _newest.Sub + 1 : 0, isDeletion);
        _last.GetOrAdd(LiveKeyIndex.Digest(StoredKeyValue.Parse(pair).Key), out _) = Bytes;
        var key = _newest.ToBytes();
        _writer.Write((byte)key.Length);
        _writer.Write(pair.Length);
        _writer.Write(key);
        _writer.Write(pair);
        Bytes += sizeof(byte) + sizeof(int) + key.Length + pair.Length;
    }

    public void Dispose()
    {
        _writer.Dispose();
        _file.Dispose();
    }

    /// <summary>Passes each key's last change to a visitor, as if these were additional entries in etcd's bbolt bucket "key".</summary>
    internal void Replay(IBoltVisitor visitor, CancellationToken cancellationToken)
    {
        using var reader = new BinaryReader(_file, Encoding.UTF8, leaveOpen: true);
        byte[] entry = [];
        foreach (var offset in _last.Values.Order())
        {
            cancellationToken.ThrowIfCancellationRequested();
            _file.Position = offset;
            var (key, pair) = (reader.ReadByte(), reader.ReadInt32());
            if (entry.Length < key + pair)
                entry = new byte[key + pair];

            _file.ReadExactly(entry, 0, key + pair);
            visitor.Entry(entry.AsSpan(0, key), entry.AsSpan(key, pair));
        }
    }
}
