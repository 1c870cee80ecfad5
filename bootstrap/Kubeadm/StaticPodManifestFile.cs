using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>A file that the kubelet reads in its manifest directory.</summary>
/// <param name="Text">Empty if the file can't be read.</param>
/// <param name="Pod">Null if the file holds no pod.</param>
public sealed record StaticPodManifestFile(string FileName, string Text, ComponentPod? Pod)
{
    /// <summary>The size limit of a manifest. A larger file is something else, such as a snapshot saved in the directory.</summary>
    private const long LargestFile = 1 << 20;

    public static IReadOnlyList<StaticPodManifestFile> ReadAll(NodePaths paths) =>
        [.. StaticPodManifestDirectory.Files(paths).Select(file => Of(Path.GetFileName(file), TextOf(file)))];

    public static StaticPodManifestFile Of(string fileName, string text)
    {
        try
        {
            return new(fileName, text, ComponentPod.Of(KubectlDocumentReader.FirstDocument(text)));
        }
        catch (YamlFormatException)
        {
            return new(fileName, text, null);
        }
    }

    /// <summary>Finds a component's static pod. If several manifests define it, the one with kubeadm's standard file name wins.</summary>
    public static ComponentPod? PodOf(IEnumerable<StaticPodManifestFile> manifests, string component) =>
        manifests.Where(file => file.Pod?.Component == component).MaxBy(file => file.FileName == $"{component}.yaml")?.Pod;

    /// <summary>Whether a path is a non-empty file small enough to be a manifest. Pipes and devices count as empty.</summary>
    public static bool IsConfiguration(string file) =>
        File.Exists(file)
        && (File.ResolveLinkTarget(file, returnFinalTarget: true) ?? new FileInfo(file))
            is FileInfo { Exists: true, Length: > 0 and <= LargestFile };

    private static string TextOf(string file)
    {
        try
        {
            return IsConfiguration(file) ? File.ReadAllText(file) : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
