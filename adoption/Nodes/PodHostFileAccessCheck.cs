using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// Checks whether one of cpctl's pods, with its user and mounts, can open the host files that its settings refer to, directly or through
/// other files. cpctl's own files are not checked, because the agent writes them for that user.
/// </summary>
/// <param name="old">The pod that runs now.</param>
internal sealed class PodHostFileAccessCheck(NodePaths paths, ComponentPod old, ComponentPod pod, int user)
{
    private static readonly char[] Separators = [' ', '\t', '\r', '"', '\'', '=', ',', '[', ']', '{', '}'];

    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly List<string> _problems = [];

    /// <summary>Returns the file access problems of every component, given the manifests and files that were rendered for a node.</summary>
    public static IEnumerable<string> Problems(KubeadmNode node, ControlPlaneSpec spec, IReadOnlyList<RevisionFile> rendered)
    {
        (string Name, IReadOnlyDictionary<string, string> ExtraArgs)[] components =
        [
            (ComponentNames.Etcd, spec.Etcd.ExtraArgs),
            (ComponentNames.ApiServer, spec.ApiServer.ExtraArgs),
            (ComponentNames.ControllerManager, spec.ControllerManager.ExtraArgs),
            (ComponentNames.Scheduler, spec.Scheduler.ExtraArgs),
        ];
        return from component in components
            let files = rendered.Where(file => file.Component == component.Name).ToLookup(file => file.IsManifest, file => file.Text)
            from manifest in files[true]
            let trial = new PodHostFileAccessCheck(
                node.Paths,
                StaticPodManifestFile.PodOf(node.Manifests, component.Name) ?? new ComponentPod(),
                StaticPodManifestFile.Of(component.Name, manifest).Pod!,
                PodStartRequirements.Read(manifest).User
            )
            from problem in trial.Run(component.ExtraArgs, files[false])
            select $"{component.Name} {problem}";
    }

    /// <param name="configuration">The texts of the component's configuration files.</param>
    public IReadOnlyList<string> Run(IReadOnlyDictionary<string, string> extraArgs, IEnumerable<string> configuration)
    {
        _seen.UnionWith(pod.Flags.Where(flag => !extraArgs.ContainsKey(flag.Key)).SelectMany(values => values));
        foreach (var (flag, value) in extraArgs)
        {
            if (flag is "audit-log-path" or "log-file" or "log-outputs")
            {
                Try(value, writes: true);
                Try(Path.GetDirectoryName(value) ?? "", writes: true);
            }
            else
            {
                Follow(value, $"--{flag}", directory: null);
            }
        }

        foreach (var (name, value) in pod.Environment)
            Follow(value, name, directory: null);
        foreach (var text in configuration)
            Follow(text, "its configuration", directory: null);
        return _problems;
    }

    /// <summary>Checks that the pod can open the files whose paths appear in a text.</summary>
    /// <param name="directory">The directory in the pod against which relative names are resolved, as in a kubeconfig.</param>
    private void Follow(string text, string source, string? directory)
    {
        var files =
            from line in text.Split('\n')
            where !line.TrimStart().StartsWith('#') && !line.Contains('\0', StringComparison.Ordinal)
            from word in line.Split(Separators, StringSplitOptions.RemoveEmptyEntries)
            where word[0] == '/' || (directory is not null && Path.HasExtension(word))
            select Path.GetFullPath(word, directory ?? "/");
        foreach (var file in files.Where(_seen.Add))
        {
            var found = OnHost(pod, file);
            if (!Path.Exists(found) && OnHost(old, file) is { } lost && File.Exists(lost))
            {
                _problems.Add(
                    $"would not find {paths.OnNode(lost)}, which {source} names, at {file}: "
                        + "put it beside the file that names it and use a relative path, or mount it outside /etc/kubernetes"
                );
            }
            else if (Try(file, writes: false) && StaticPodManifestFile.IsConfiguration(found!))
            {
                Follow(File.ReadAllText(found!), paths.OnNode(found!), Path.GetDirectoryName(file));
            }
        }
    }

    /// <returns>Whether the file exists in a volume of the pod, and the pod can open it.</returns>
    private bool Try(string file, bool writes)
    {
        if (OnHost(pod, file) is not { } found || !Path.Exists(found))
            return false;
        if (!ContainerFileAccessChecker.IsDenied(user, paths.At(pod.MountOf(file)!.HostPath), found, writes))
            return true;

        var name = paths.OnNode(found);
        var rights = writes ? "rwX" : "rX";
        _problems.Add(
            $"will run as user {user} without capabilities, and can't {(writes ? "write" : "read")} {name}: "
                + $"run `setfacl -m u:{user}:{rights} {name}`, and let that user enter the directories above it"
        );
        return false;
    }

    private string? OnHost(ComponentPod of, string file) =>
        of.MountOf(file) is { } mount ? paths.At(mount.HostPath + file[mount.MountPath.Length..]) : null;
}
