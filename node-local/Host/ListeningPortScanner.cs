using System.Globalization;
using System.Net;
using Cpctl.NodeLocal.Links;

namespace Cpctl.NodeLocal.Host;

/// <summary>Reads the kernel's socket tables and, as far as permissions allow, finds the process behind each listening port.</summary>
public static class ListeningPortScanner
{
    /// <summary>The addresses on which a process listens in this network namespace.</summary>
    public static IReadOnlyList<IPEndPoint> Of(string proc, int processId)
    {
        var own = SocketsOf(Path.Combine(proc, processId.ToString(CultureInfo.InvariantCulture))).ToHashSet(StringComparer.Ordinal);
        return [.. TcpListeners.Addresses(proc).Where(socket => own.Contains(socket.Inode)).Select(socket => socket.Address)];
    }

    public static IReadOnlyList<ListeningPort> Read(string proc)
    {
        var sockets = TcpListeners.Read(proc).DistinctBy(socket => socket.Port).OrderBy(socket => socket.Port).ToList();
        var owners = FindOwners(proc, [.. sockets.Select(socket => socket.Inode)]);
        return [.. sockets.Select(socket => new ListeningPort(socket.Port, owners.GetValueOrDefault(socket.Inode)))];
    }

    private static Dictionary<string, string> FindOwners(string proc, HashSet<string> inodes)
    {
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        if (inodes.Count == 0)
            return owners;
        foreach (var process in Directory.EnumerateDirectories(proc))
        {
            if (!int.TryParse(Path.GetFileName(process), CultureInfo.InvariantCulture, out var id))
                continue;
            foreach (var inode in SocketsOf(process))
            {
                if (inodes.Contains(inode))
                    owners.TryAdd(inode, $"{NameOf(process)} (pid {id})");
            }

            if (owners.Count == inodes.Count)
                break;
        }

        return owners;
    }

    private static List<string> SocketsOf(string process)
    {
        var sockets = new List<string>();
        try
        {
            foreach (var descriptor in Directory.EnumerateFileSystemEntries(Path.Combine(process, "fd")))
            {
                // Read the descriptor's link to find its socket. A descriptor that was closed meanwhile has no target and is skipped.
                var target = new FileInfo(descriptor).LinkTarget;
                if (target is not null && target.StartsWith("socket:[", StringComparison.Ordinal))
                    sockets.Add(target[8..^1]);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Skip a process that has exited or belongs to another user. Its ports are reported without an owner.
        }

        return sockets;
    }

    private static string NameOf(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "comm")).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "a process";
        }
    }
}
