using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// Copies a surviving member's data directory and marks its whole WAL as committed. Otherwise etcd's --force-new-cluster would discard the
/// entries after the recorded commit index (server/etcdserver/raft.go, restartAsStandaloneNode), which can include acknowledged writes.
/// Entries that never reached a majority are kept too, which is safe because no client was told that they failed.
/// </summary>
public static class CommittedWalCopier
{
    /// <param name="dataDirectory">etcd's --data-dir, of a member that does not run; only read.</param>
    /// <param name="copy">The target path, which must not exist. The copy is built next to it and renamed when complete.</param>
    /// <returns>The end of the original log.</returns>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    /// <exception cref="IOException">Something can't be read or written, or an etcd runs on the directory.</exception>
    public static WalTail Make(string dataDirectory, string copy, CancellationToken cancellationToken)
    {
        if (Path.Exists(copy))
            throw new IOException($"{copy} already exists");
        if (new DataDirectoryValidator(dataDirectory).IsInUse)
            throw new IOException($"etcd is running on {dataDirectory}");
        var beside = copy + ".copying";
        if (Directory.Exists(beside))
            Directory.Delete(beside, recursive: true);

        foreach (var part in new[] { "wal", "snap" })
        {
            var target = Path.Combine(beside, "member", part);
            DirectoryCreator.Ensure(target, FileModes.SecretDirectory);
            foreach (var file in Directory.EnumerateFiles(Path.Combine(dataDirectory, "member", part)).Where(IsData))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var copied = Path.Combine(target, Path.GetFileName(file));
                File.Copy(file, copied);
                using var written = File.OpenHandle(copied, FileMode.Open, FileAccess.ReadWrite);
                RandomAccess.FlushToDisk(written);
            }

            LaunchLibC.SyncDirectory(target);
        }

        var tail = WalTail.Read(beside);
        CommitAll(tail);
        Directory.Move(beside, copy);
        LaunchLibC.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(copy))!);
        return tail;
    }

    // Whether a file must be copied. etcd's unfinished files ("*.tmp") are skipped.
    private static bool IsData(string path) => !path.EndsWith(".tmp", StringComparison.Ordinal);

    private static void CommitAll(WalTail tail)
    {
        var log = new RaftLogWriter(tail.End.Checksum);
        log.Add(RaftRecordKind.State, new ProtoWriter().Number(1, tail.Term).Number(2, tail.Vote).Number(3, tail.LastIndex).ToArray());
        using var file = new FileStream(tail.End.File, FileMode.Open, FileAccess.Write);
        var length = file.Length;

        // Truncate the WAL file before appending to it: the remains of a half-written record would be read as the next record.
        file.SetLength(tail.End.Offset);
        file.Position = tail.End.Offset;
        file.Write(log.ToArray());
        file.Flush();
        file.SetLength(Math.Max(length, file.Length));
        file.Flush(flushToDisk: true);
    }
}
