using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// The static pods that must not run while the node's data is replaced: etcd, the API server, the scheduler, and the operator and agent,
/// which would restart them. Their manifests are moved aside and later restored unchanged.
/// </summary>
internal sealed class StoppedManifests(NodePaths paths, RecoveryFiles files)
{
    /// <summary>
    /// The order in which a recovery stops components. The operator and agent come first, because they would put removed manifests back.
    /// The scheduler is stopped because a standby survives the outage with stale caches (its watches back off for up to a minute), and
    /// would use nodes and pods that no longer exist. The controller manager needs no stop: only its leader has caches, and it exits.
    /// </summary>
    public static IReadOnlyList<string> Order { get; } =
    [ComponentNames.Agent, ComponentNames.Operator, ComponentNames.ApiServer, ComponentNames.Etcd, ComponentNames.Scheduler];

    /// <summary>The names of a component's static pods whose manifests a recovery has moved out of the kubelet's directory.</summary>
    public IReadOnlyList<string> PodsOf(string component) => In(files.Manifests, component);

    /// <summary>The text of a static pod manifest that a recovery has moved out of the kubelet's directory.</summary>
    public string Text(string podName) => File.ReadAllText(Path.Combine(files.Manifests, podName + ".yaml"));

    /// <summary>Moves a component's manifests out of the kubelet's static pod directory, which stops its pods.</summary>
    /// <returns>False when there were none.</returns>
    public bool TakeAway(string component)
    {
        DirectoryCreator.Ensure(files.Manifests, FileModes.SecretDirectory);
        var found = In(paths.ManifestsDirectory, component);
        foreach (var pod in found)
        {
            AtomicFile.Write(Path.Combine(files.Manifests, pod + ".yaml"), File.ReadAllText(paths.Manifest(pod)), FileModes.Secret);
            File.Delete(paths.Manifest(pod));
        }

        return found.Count > 0;
    }

    public void PutBack() => PutBack(Order);

    /// <summary>Skips a component that the agent has taken to another revision since an interrupted run put it back.</summary>
    public void PutBack(params IReadOnlyList<string> components)
    {
        var unchanged = components.Where(component => !In(paths.ManifestsDirectory, component).Except(PodsOf(component)).Any());
        foreach (var pod in unchanged.SelectMany(PodsOf).Where(pod => !File.Exists(paths.Manifest(pod))))
            AtomicFile.Write(paths.Manifest(pod), Text(pod), FileModes.Secret);
    }

    private static List<string> In(string directory, string component) =>
        [
            .. (Directory.Exists(directory) ? Directory.EnumerateFiles(directory, "*.yaml") : [])
                .Where(path =>
                    !Path.GetFileName(path).StartsWith('.') && PureCalls.Current.Call(File.ReadAllText(path), ComponentOf) == component
                )
                .Select(path => Path.GetFileNameWithoutExtension(path)!)
                .Order(StringComparer.Ordinal),
        ];

    private static string? ComponentOf(string manifest)
    {
        try
        {
            return (string?)Yaml.Read(manifest)?["metadata"]?["labels"]?[PodLabels.Component];
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            return null; // The manifest is not one of cpctl's.
        }
    }
}
