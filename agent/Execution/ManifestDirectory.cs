using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.Execution;

/// <summary>The kubelet's directory of static pods. Manifests are written and removed atomically.</summary>
internal sealed class ManifestDirectory(NodePaths paths, TimeProvider time)
{
    /// <summary>
    /// The maximum number of bytes read from a file in the static pod directory that cpctl did not write. It is larger than any manifest.
    /// </summary>
    private const int MostOfAFile = 256 * 1024;

    /// <summary>Reads cpctl's manifests, without the UIDs that <see cref="PinUid"/> has added, and ignores other static pods.</summary>
    public IReadOnlyList<ManifestFile> Read()
    {
        if (!Directory.Exists(paths.ManifestsDirectory))
            return [];

        // Files with a leading dot are still being written; the kubelet ignores them too.
        return
        [
            .. Directory
                .EnumerateFiles(paths.ManifestsDirectory, "*.yaml")
                .Where(path => !Path.GetFileName(path).StartsWith('.'))
                .Order(StringComparer.Ordinal)
                .Select(path => new ManifestFile(Path.GetFileNameWithoutExtension(path), ManifestFile.WithoutUid(File.ReadAllText(path))))
                .Where(manifest =>
                    manifest.Component is not null || manifest.PodName is ManifestFile.BootstrapEtcd or KubeletTestPodManifest.PodName
                ),
        ];
    }

    /// <summary>Files that the kubelet runs but that should not be there, sorted by name.</summary>
    public IReadOnlyList<StrayManifest> Strays() =>
        !Directory.Exists(paths.ManifestsDirectory)
            ? []
            :
            [
                .. Directory
                    .EnumerateFiles(paths.ManifestsDirectory)
                    .Where(path => StrayManifest.IsCandidate(Path.GetFileName(path)))
                    .Order(StringComparer.Ordinal)
                    .Select(path => StrayManifest.Of(Path.GetFileName(path), Beginning(path)))
                    .OfType<StrayManifest>(),
            ];

    /// <summary>Moves a stray manifest to the archive, where the kubelet does not see it.</summary>
    public void Archive(StrayManifest stray) =>
        new NodeFileArchiver(paths, time).Move(Path.Combine(paths.ManifestsDirectory, stray.FileName));

    public void Write(DesiredStaticPod pod) => AtomicFile.Write(paths.Manifest(pod.PodName), pod.Manifest, FileModes.Secret);

    /// <summary>
    /// Writes a running pod's UID into its manifest. The kubelet sees the same pod and restarts nothing. The UID stays until the manifest
    /// is written again, so a changed manifest still gets a new UID.
    /// </summary>
    public void PinUid(string podName, string uid)
    {
        var path = paths.Manifest(podName);
        AtomicFile.Write(path, ManifestFile.WithUid(File.ReadAllText(path), uid), FileModes.Secret);
    }

    private static string Beginning(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            var bytes = new byte[Math.Min(file.Length, MostOfAFile)];
            return System.Text.Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
        }
        catch (IOException)
        {
            // The file was removed after the directory was listed.
            return "";
        }
    }

    public void Remove(string podName) => File.Delete(paths.Manifest(podName));
}
