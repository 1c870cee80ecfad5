using Cpctl.Api.Contract;

namespace Cpctl.NodeLocal;

/// <summary>
/// Allows one bootstrap, join, reset, restore, recovery or archive pruning at a time on a node. The kernel releases the lock however its
/// holder exits. A clean exit also deletes the file, so that a refused command leaves nothing behind.
/// </summary>
public sealed class NodeOperationLock : IDisposable
{
    private readonly NodePaths _paths;
    private readonly FileLock _held;
    private readonly bool _madeFolder;

    private NodeOperationLock(NodePaths paths, FileLock held, bool madeFolder) => (_paths, _held, _madeFolder) = (paths, held, madeFolder);

    /// <exception cref="CpctlException">Refused (exit code 3): another command holds the lock.</exception>
    public static NodeOperationLock Take(NodePaths paths) =>
        TryTake(paths)
        ?? throw new CpctlException(
            ExitCode.Refused,
            "another cpctl command is running on this node",
            $"a bootstrap, join, restore, recovery or reset holds {paths.BootstrapLock}",
            "Wait until it finishes. If it hangs, stop it and run this command again: completed steps are recorded."
        );

    /// <returns>The acquired lock; null while another command holds it.</returns>
    public static NodeOperationLock? TryTake(NodePaths paths)
    {
        var madeFolder = !Directory.Exists(paths.RunDirectory);
        while (FileLock.TryAcquire(paths.BootstrapLock) is { } held)
        {
            // Check that the lock file still exists: the previous holder may have deleted it, and a lock on a deleted file excludes nobody.
            if (File.Exists(paths.BootstrapLock))
                return new NodeOperationLock(paths, held, madeFolder);
            held.Dispose();
        }

        return null;
    }

    public void Dispose()
    {
        if (File.Exists(_paths.BootstrapLock))
            File.Delete(_paths.BootstrapLock);
        if (_madeFolder && Directory.Exists(_paths.RunDirectory) && !Directory.EnumerateFileSystemEntries(_paths.RunDirectory).Any())
            Directory.Delete(_paths.RunDirectory);
        _held.Dispose();
    }
}
