using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Detects that a directory which the agent's container mounts, or the agent's lock file, was deleted or moved on the host. The agent would
/// keep using files that the host no longer sees, so it must exit; the kubelet starts it again with fresh mounts.
/// </summary>
/// <param name="readMounts">Reads the lines of /proc/self/mountinfo.</param>
internal sealed class DeletedMountDetector(NodePaths paths, Func<IEnumerable<string>> readMounts)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private readonly string[] _directories =
    [
        paths.KubernetesDirectory,
        paths.StateDirectory,
        paths.EtcdDataDirectory,
        paths.KubeletDirectory,
        paths.RunDirectory,
        paths.PodLogsDirectory,
        paths.RegistryHostsDirectory,
        paths.CniConfigDirectory,
        paths.CniDataDirectory,
        Path.GetDirectoryName(paths.KubeletDropInFile)!,
        Path.GetDirectoryName(RuntimeSockets.Containerd)!,
    ];
    private Dictionary<string, string>? _sources;
    private FileMetadataSnapshot? _lock;

    /// <summary>
    /// Watches the agent's mounted directories and lock file, and returns the first one that was deleted or moved on the host.
    /// </summary>
    public async Task<string> RunAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        string? replaced = null;
        await new PeriodicLoop("mounts", time).RunAsync(
            _ => Task.FromResult((replaced = Replaced()) is null ? Interval : PeriodicLoop.End),
            cancellationToken
        );
        return replaced!;
    }

    /// <summary>The mounted directory or lock file that was deleted or moved on the host since the first call; null if none was.</summary>
    internal string? Replaced()
    {
        // Collect the fourth field of mountinfo, the mount's source path. It changes on a rename, and ends in "//deleted" after a deletion.
        var sources = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var fields in readMounts().Select(line => line.Split(' ', 6)))
        {
            if (fields is [_, _, _, var source, var target, _] && _directories.Contains(target, StringComparer.Ordinal))
                sources.TryAdd(target, source);
        }

        _sources ??= sources;
        _lock ??= File.Exists(paths.AgentLock) ? new FileMetadataSnapshot([paths.AgentLock]) : null;
        return _lock?.Changed == true
            ? paths.AgentLock
            : _sources.Keys.FirstOrDefault(target => sources.GetValueOrDefault(target) != _sources[target]);
    }
}
