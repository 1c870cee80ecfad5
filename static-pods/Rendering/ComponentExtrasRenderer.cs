using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders the user's additions to a component other than flags: files in the revision, host volumes and environment variables.
/// </summary>
internal static class ComponentExtrasRenderer
{
    public const string VolumePrefix = "extra-";

    private static readonly string Folder = Path.GetFileName(ComponentSpec.FilesDirectory);

    /// <summary>
    /// Adds the extras of <paramref name="spec"/> to the pod in a fixed order, so that equal settings render equal manifests.
    /// </summary>
    public static StaticPodDefinition With(this StaticPodDefinition pod, ComponentSpec spec) =>
        pod with
        {
            Environment = [.. pod.Environment, .. spec.ExtraEnv.OrderBy(variable => variable.Key, StringComparer.Ordinal)],
            Mounts = [.. pod.Mounts, .. FilesMount(pod.Component, spec), .. spec.ExtraVolumes.Select(Mount)],
        };

    /// <summary>Each component that accepts extra files, volumes and environment variables, with its field in the spec.</summary>
    public static IReadOnlyList<(string Component, string Field, ComponentSpec Spec)> Of(ControlPlaneSpec spec) =>
        [
            (ComponentNames.Etcd, "etcd", spec.Etcd),
            (ComponentNames.ApiServer, "apiServer", spec.ApiServer),
            (ComponentNames.ControllerManager, "controllerManager", spec.ControllerManager),
            (ComponentNames.Scheduler, "scheduler", spec.Scheduler),
        ];

    /// <summary>The extra files that are given inline in the spec.</summary>
    public static IEnumerable<RevisionFile> Files(ControlPlaneSpec spec) =>
        Of(spec)
            .SelectMany(one =>
                one.Spec.ExtraFiles.OrderBy(file => file.Key, StringComparer.Ordinal)
                    .Select(file => File(one.Component, file.Key, file.Value))
            );

    public static RevisionFile File(string component, string name, string text) =>
        new(Path.Combine(Directory(component), name), component, text);

    /// <summary>Whether a file of a revision is one of the user's extra files; see <see cref="Files"/>.</summary>
    public static bool IsFile(string path) => Path.GetFileName(Path.GetDirectoryName(path)) == Folder;

    private static HostMount[] FilesMount(string component, ComponentSpec spec)
    {
        if (spec.ExtraFiles.Count == 0 && spec.ExtraFilesFrom.Count == 0)
            return [];

        // Let the pod start without files from Secrets and ConfigMaps, which may be missing after a restore. The status reports that.
        var type = spec.ExtraFiles.Count > 0 ? "Directory" : "DirectoryOrCreate";
        return [new HostMount("files", Directory(component), type) { SeenAs = ComponentSpec.FilesDirectory }];
    }

    private static string Directory(string component) => Path.Combine(NodeFiles.ConfigDirectory(component), Folder);

    /// <summary>
    /// Converts an extra volume to a mount. A prefix keeps its name from colliding with a volume that a later release adds.
    /// </summary>
    private static HostMount Mount(ExtraVolume volume) =>
        new(VolumePrefix + volume.Name, volume.HostPath, volume.PathType, volume.ReadOnly) { SeenAs = volume.MountPath };
}
