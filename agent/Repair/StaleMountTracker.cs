using System.Text.RegularExpressions;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Tracks containers whose mounted directory was deleted. Such a container keeps seeing the deleted directory after the agent has made a
/// new one, so only a restart gives it its files back.
/// </summary>
internal sealed partial class StaleMountTracker(NodePaths paths)
{
    private readonly string[] _rebuilt =
    [
        paths.CredentialsDirectory,
        paths.ConfigDirectory,
        paths.EncryptionConfigDirectory,
        paths.SignersDirectory,
        paths.RevisionsDirectory,
    ];

    private readonly HashSet<string> _pods = new(StringComparer.Ordinal);
    private readonly HashSet<string> _containers = new(StringComparer.Ordinal);
    private (TargetRevision Revision, ILookup<string, string> Directories)? _mounts;

    /// <summary>Records the running pods whose mounted host directory is missing. Call it before anything rebuilds one.</summary>
    public void Note(TargetRevision running)
    {
        if (!ReferenceEquals(_mounts?.Revision, running))
        {
            var mounts = running.Pods.SelectMany(DirectoriesOf, (pod, directory) => (pod.PodName, Directory: directory));
            _mounts = (running, mounts.ToLookup(mount => mount.PodName, mount => mount.Directory, StringComparer.Ordinal));
        }

        _pods.UnionWith(running.Pods.Select(pod => pod.PodName).Where(pod => !IsComplete(pod)));
    }

    /// <summary>The pods whose containers still mount a deleted host directory that has since been recreated.</summary>
    public IReadOnlyList<string> Observe(IReadOnlyList<RuntimePod> runs)
    {
        var running = runs.Where(run => run is { IsRunning: true, ContainerId: not null }).ToList();
        _containers.UnionWith(running.Where(run => _pods.Contains(run.PodName)).Select(run => run.ContainerId!));
        _containers.IntersectWith(running.Select(run => run.ContainerId!));
        _pods.Clear();
        return [.. running.Where(run => _containers.Contains(run.ContainerId!) && IsComplete(run.PodName)).Select(run => run.PodName)];
    }

    [GeneratedRegex(@"hostPath:\s+path: (?<path>\S+)", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex HostPath();

    private bool IsComplete(string podName) => _mounts?.Directories[podName].All(Path.Exists) != false;

    private IEnumerable<string> DirectoriesOf(DesiredStaticPod pod) =>
        HostPath()
            .Matches(pod.Manifest)
            .Select(match => paths.At(match.Groups["path"].Value))
            .Where(path => _rebuilt.Any(directory => path.StartsWith(directory, StringComparison.Ordinal)));
}
