using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Google.Protobuf;
using Microsoft.Win32.SafeHandles;
using Mvccpb;

namespace Cpctl.Simulation.Etcd;

/// <summary>
/// A member's files: a log that has only the ids, and a real bbolt database. The database stays open and locked as etcd's does, so it
/// follows a directory that is moved. It is written when the member list changes and when the process ends, not for each key.
/// </summary>
internal sealed class EtcdDisk : IDisposable
{
    /// <summary>All disks share it, so the result of <see cref="Image"/> is valid only until the next call.</summary>
    private static readonly MemoryStream Buffer = new();

    private readonly SafeFileHandle _database;
    private readonly KeyStore _store;

    public EtcdDisk(string directory, MemberEntry entry, bool hasLog)
    {
        var path = new DataDirectoryValidator(directory).Database;
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        IndexAtStart = hasLog ? ReadIndex(path) : 0;
        _store = entry.Cluster.Store;
        _database = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        if (hasLog)
            return;

        var log = new RaftLogWriter();
        log.Add(RaftRecordKind.Checksum, null);
        log.Add(RaftRecordKind.Metadata, new ProtoWriter().Number(1, entry.Id).Number(2, entry.Cluster.Id).ToArray());
        log.Add(RaftRecordKind.Snapshot, new ProtoWriter().Number(1, 0).Number(2, 0).ToArray());
        var logs = Directory.CreateDirectory(Path.Combine(directory, "member", "wal"));
        File.WriteAllBytes(Path.Combine(logs.FullName, InitialRaftFilesWriter.LogFile), log.ToArray());
        Save(RaftState.None);
    }

    /// <summary>The last raft entry that the directory had when it was opened.</summary>
    public ulong IndexAtStart { get; }

    /// <summary>What <see cref="Buffer"/> holds. The members of a cluster save the same state one after the other.</summary>
    private static (KeyStore Store, long Compacted, RaftState State) Buffered { get; set; }

    /// <summary>Reads the keys of a directory that a restore has built.</summary>
    public static KeyStore Load(string directory)
    {
        using var file = new FileByteSource(new DataDirectoryValidator(directory).Database);
        List<KeyValue> pairs = [];
        SnapshotKeyReader.VisitEntries(file, (_, value, _, _) => pairs.Add(KeyValue.Parser.ParseFrom(value)), CancellationToken.None);
        return KeyStore.Restored(
            SnapshotFileInspector.ReadDatabase(file, CancellationToken.None).CompactRevision,
            pairs.Select(one => new StoredValue(
                one.Key.ToStringUtf8(),
                [.. one.Value],
                one.CreateRevision,
                one.ModRevision,
                one.Version,
                one.Lease
            ))
        );
    }

    public void Save(RaftState state)
    {
        var image = Image(state);
        RandomAccess.SetLength(_database, image.Length);
        RandomAccess.Write(_database, image, 0);
    }

    /// <summary>Returns the database and its SHA-256, as etcd sends them.</summary>
    public byte[] Snapshot(RaftState state)
    {
        var image = Image(state);
        return [.. image, .. SHA256.HashData(image)];
    }

    public void Dispose() => _database.Dispose();

    private Span<byte> Image(RaftState state)
    {
        if (Buffered != (_store, _store.Compacted, state))
            Fill(state);
        return Buffer.GetBuffer().AsSpan(0, (int)Buffer.Length);
    }

    private void Fill(RaftState state)
    {
        Buffer.SetLength(0);
        var bolt = new BoltWriter(Buffer, 4096);
        bolt.Bucket("key"u8);
        var values = state.Index == 0 ? [] : _store.Between("", KeyRequests.EndOfKeys, state.Revision);

        // All restored keys have the same revision, so their position tells them apart.
        foreach (var (position, value) in values.OrderBy(value => value.ModRevision).Index())
            bolt.Add(new RevisionKey(value.ModRevision, position, IsDeletion: false).ToBytes(), KeyRequests.ToPair(value).ToByteArray());

        bolt.Bucket("members"u8);
        foreach (var member in state.Members.OrderBy(member => $"{member.ID:x}", StringComparer.Ordinal))
        {
            var json = $$"""{"id":{{member.ID}},"name":"{{member.Name}}","isLearner":{{(member.IsLearner ? "true" : "false")}},""";
            json += $"\"peerURLs\":{member.PeerURLs},\"clientURLs\":{member.ClientURLs}}}";
            bolt.Add(Encoding.UTF8.GetBytes($"{member.ID:x}"), Encoding.UTF8.GetBytes(json));
        }

        bolt.Bucket("cluster"u8);
        if (state.Version is { } version)
            bolt.Add("clusterVersion"u8, Encoding.UTF8.GetBytes($"{version}"));

        var index = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(index, state.Index);
        bolt.Bucket(EtcdMetaBucketKeys.Bucket);
        bolt.Add(EtcdMetaBucketKeys.ConsistentIndex, index);
        bolt.Finish();
        Buffered = (_store, _store.Compacted, state);
    }

    private static ulong ReadIndex(string path)
    {
        try
        {
            using var file = new FileByteSource(path);
            return new BoltValueReader(file).TryRead("meta", EtcdMetaBucketKeys.ConsistentIndex) is { } index
                ? BinaryPrimitives.ReadUInt64BigEndian(index)
                : 0;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            throw new InvalidDataException("panic: failed to open database: invalid database", e);
        }
    }
}
