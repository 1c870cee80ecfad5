using System.Text.Json;

namespace Cpctl.Etcd.Launch;

/// <summary>
/// Checks that an etcd data directory holds the data of the member that is about to start. etcd itself starts with whatever data it finds,
/// and a member that lacks writes which it has acknowledged can make the whole cluster lose them.
/// </summary>
public sealed class DataDirectoryValidator(string path)
{
    /// <summary>The smallest valid size of a database in bytes: bbolt's two meta pages, one freelist page and one leaf page.</summary>
    private const long SmallestDatabase = 4 * 4096;

    private string StampFile => Path.Combine(path, DataDirectoryOwner.FileName);

    public string Database => Path.Combine(path, "member", "snap", "db");

    /// <summary>Whether an etcd process holds the database's lock.</summary>
    /// <exception cref="IOException">The database cannot be opened for writing, which the check requires.</exception>
    public bool IsInUse => LaunchLibC.IsLocked(Database);

    /// <summary>The size of the database and of incoming snapshots; 0 when there are none. Does not throw when files disappear.</summary>
    public long ReceivedBytes()
    {
        try
        {
            return new DirectoryInfo(Path.Combine(path, "member", "snap")).EnumerateFiles().Sum(file => file.Length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    private string Wal => Path.Combine(path, "member", "wal");

    /// <summary>Whether the directory has a raft log. A member without one has acknowledged no writes.</summary>
    public bool HasLog => Directory.Exists(Wal) && Directory.EnumerateFiles(Wal, "*.wal").Any();

    /// <summary>Reads the file that records which etcd member owns the data directory; null when it is missing or invalid.</summary>
    public DataDirectoryOwner? TryReadStamp()
    {
        try
        {
            return ReadStamp();
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <returns>Null when <paramref name="identity"/> may start here.</returns>
    public EtcdLaunchError? Check(MemberIdentity identity)
    {
        DataDirectoryOwner? stamp;
        try
        {
            stamp = ReadStamp();
        }
        catch (JsonException e)
        {
            return new EtcdLaunchError(LaunchExitCode.ForeignData, $"{StampFile} is unreadable: {e.Message}");
        }

        if (stamp is null)
        {
            return HasLog
                    ? new EtcdLaunchError(
                        LaunchExitCode.ForeignData,
                        $"{path} contains etcd data of unknown origin ({DataDirectoryOwner.FileName} is missing)"
                    )
                : identity.HasStarted ? Lost("is empty")
                : null;
        }

        if (Difference(stamp, identity) is { } difference)
            return new EtcdLaunchError(LaunchExitCode.ForeignData, $"{path} belongs to another member: {difference}");

        return CheckContent(identity.HasStarted || stamp.HasData);
    }

    /// <summary>Records which etcd member owns the data directory. Called right before etcd starts in it.</summary>
    public void Stamp(MemberIdentity identity)
    {
        var stamp = new DataDirectoryOwner(
            identity.Name,
            identity.ClusterId,
            identity.MemberId,
            identity.Epoch,
            identity.InitialClusterToken,
            identity.HasStarted || HasLog
        );
        if (ReadStamp() == stamp)
            return;

        // Write the file without Cpctl.Api's AtomicFile: its random file name would load OpenSSL, which the etcd container lacks.
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var temporary = StampFile + ".tmp";
        using (var stream = new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.None))
        {
            JsonSerializer.Serialize(stream, stamp, LaunchJsonContext.Default.DataDirectoryOwner);
            stream.Flush(flushToDisk: true);
        }

        File.Move(temporary, StampFile, overwrite: true);
        LaunchLibC.SyncDirectory(path);
    }

    private EtcdLaunchError? CheckContent(bool hasRun)
    {
        if (!HasLog)
            return hasRun ? Lost("has no write-ahead log") : null;

        if (Directory.EnumerateFiles(Wal, "*.wal").FirstOrDefault(f => new FileInfo(f).Length == 0) is { } empty)
            return Lost($"has an empty log file, {empty}");

        var database = new FileInfo(Database);
        return !database.Exists || database.Length < SmallestDatabase ? Lost("has no database, or a truncated one") : null;
    }

    private EtcdLaunchError Lost(string how) =>
        new(LaunchExitCode.LostData, $"this member has run before, and {path} {how}: it must join again under another id");

    private static string? Difference(DataDirectoryOwner stamp, MemberIdentity identity)
    {
        if (stamp.Epoch != identity.Epoch)
            return $"its epoch is {stamp.Epoch}, expected {identity.Epoch}";

        // Compare the ids only if both are known: a cluster's first etcd member learns its ids only when it runs.
        if (Differ(stamp.ClusterId, identity.ClusterId))
            return $"its cluster is {stamp.ClusterId}, expected {identity.ClusterId}";

        if (Differ(stamp.MemberId, identity.MemberId))
            return $"its member id is {stamp.MemberId}, expected {identity.MemberId}";

        if (!string.Equals(stamp.InitialClusterToken, identity.InitialClusterToken, StringComparison.Ordinal))
            return "it was made with another cluster token";

        return string.Equals(stamp.Name, identity.Name, StringComparison.Ordinal)
            ? null
            : $"its name is {stamp.Name}, expected {identity.Name}";
    }

    private static bool Differ(string? one, string? other) =>
        one is not null && other is not null && !string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    private DataDirectoryOwner? ReadStamp() =>
        File.Exists(StampFile)
            ? JsonSerializer.Deserialize(File.ReadAllBytes(StampFile), LaunchJsonContext.Default.DataDirectoryOwner)
            : null;
}
