using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;

namespace Cpctl.Etcd.Restoration;

/// <summary>
/// Builds the data directory of a new cluster's first member from a snapshot or a stopped member's database. The directory is written under
/// another name, verified and then renamed, so it is either complete or absent.
/// </summary>
public static class RestoredDirBuilder
{
    /// <summary>The revision bump from etcd's recovery guide: more revisions than a cluster writes between a backup and its loss.</summary>
    public const long Bump = 1_000_000_000;

    /// <summary>The size that etcd preallocates for a WAL file.</summary>
    private const long LogFileSize = 64 * 1000 * 1000;

    /// <param name="source">The snapshot, which is not modified.</param>
    /// <param name="path">etcd's --data-dir. Must not be there, or be empty.</param>
    /// <param name="member">The member that will own the directory.</param>
    /// <param name="revisions">How the restore raises the etcd revision.</param>
    /// <param name="edit">Decides whether each live key is kept, changed or dropped.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The snapshot cannot be read, or the directory is not writable or not empty.</exception>
    public static RestoredDbSummary Build(
        IByteSource source,
        string path,
        RestoredMember member,
        RevisionBump revisions,
        KeyEditor edit,
        CancellationToken cancellationToken
    )
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any())
            throw new IOException($"{path} is not empty");

        var beside = path + ".restoring";
        if (Directory.Exists(beside))
        {
            // Delete the temporary directory of an interrupted restore; etcd has never run on it.
            Directory.Delete(beside, recursive: true);
        }

        try
        {
            var content = Write(source, beside, member, revisions, edit, cancellationToken);
            if (Directory.Exists(path))
                Directory.Delete(path);

            Directory.Move(beside, path);
            LaunchLibC.SyncDirectory(Path.GetDirectoryName(path)!);
            return content;
        }
        catch
        {
            if (Directory.Exists(beside))
                Directory.Delete(beside, recursive: true);

            throw;
        }
    }

    private static RestoredDbSummary Write(
        IByteSource source,
        string path,
        RestoredMember member,
        RevisionBump revisions,
        KeyEditor edit,
        CancellationToken cancellationToken
    )
    {
        var (logs, snapshots) = (Path.Combine(path, "member", "wal"), Path.Combine(path, "member", "snap"));
        foreach (var directory in new[] { path, Path.Combine(path, "member"), logs, snapshots })
            DirectoryCreator.Ensure(directory, FileModes.SecretDirectory);

        using (var log = Create(Path.Combine(logs, InitialRaftFilesWriter.LogFile)))
        {
            log.Write(InitialRaftFilesWriter.Log(member));
            log.SetLength(LogFileSize);
            log.Flush(flushToDisk: true);
        }

        using (var snapshot = Create(Path.Combine(snapshots, InitialRaftFilesWriter.SnapshotFile)))
        {
            snapshot.Write(InitialRaftFilesWriter.Snapshot(member));
            snapshot.Flush(flushToDisk: true);
        }

        using var database = Create(Path.Combine(snapshots, "db"));
        using var early = new WritebackStream(database);
        var content = RestoredDbWriter.Write(source, early, member, revisions, edit, cancellationToken);
        database.Flush();

        // Verify the restored database now, while the kernel is still flushing it to disk.
        Check(path, member, content, cancellationToken);
        database.Flush(flushToDisk: true);
        LaunchLibC.SyncDirectory(logs);
        LaunchLibC.SyncDirectory(snapshots);
        return content;
    }

    private static void Check(string path, RestoredMember member, RestoredDbSummary expected, CancellationToken cancellationToken)
    {
        using var file = new FileByteSource(Path.Combine(path, "member", "snap", "db"));
        var report = DatabaseInspector.RunWithoutKeyStatistics(file, cancellationToken);

        // A restored database has no history, so the bucket "key" must have exactly one entry for each restored key.
        var keys = report.Buckets.FirstOrDefault(bucket => bucket.Name == DatabaseInspector.KeyBucket)?.Entries;
        var owner = WalMetadata.TryRead(path);
        if (
            !report.IsIntact
            || keys != expected.Keys
            || report.CompactRevision != expected.Revision
            || report.Members.Count != 1
            || report.Members[0].Id != member.MemberId
            || owner != new WalMetadata(member.MemberId, member.ClusterId)
        )
        {
            throw new IOException(
                $"the data that was written to {path} is damaged "
                    + $"({(report.IsIntact ? $"{keys} keys of {expected.Keys}" : report.Damage[0].What)}): check the disk"
            );
        }
    }

    private static FileStream Create(string path) =>
        new(
            path,
            new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = FileModes.Secret,
                BufferSize = 0,
            }
        );
}
