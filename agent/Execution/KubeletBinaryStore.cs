using Cpctl.Agent.Planning;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Images;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Execution;

/// <summary>Manages kubelet binaries extracted from images. The previous one is kept, so that falling back needs no registry.</summary>
internal sealed class KubeletBinaryStore(NodePaths paths, ICri cri, IImageContentReader content, TimeProvider time)
{
    /// <summary>The paths at which an image may contain the kubelet, in the order in which they are searched.</summary>
    private static readonly string[] Places = ["/usr/local/bin/kubelet", "/usr/bin/kubelet", "/kubelet"];

    public bool Has(KubeletBinary program) => File.Exists(paths.At(program.Path));

    /// <summary>The path and version of the kubelet binary that was last started on this machine; null if none is recorded.</summary>
    public RunningKubeletBinary? Started() =>
        File.Exists(paths.KubeletStartedFile) ? RunningKubeletBinary.Read(File.ReadAllText(paths.KubeletStartedFile)) : null;

    /// <summary>Extracts the kubelet from its image, pulling the image if necessary.</summary>
    /// <exception cref="ImagePullException">The image can't be pulled.</exception>
    /// <exception cref="ImageContentException">The image has no kubelet for this node.</exception>
    public async Task TakeAsync(KubeletBinary program, CancellationToken cancellationToken)
    {
        if (await cri.TryGetImageAsync(program.Image, cancellationToken) is null)
            await new ImagePuller(cri, paths.RegistryCredentialsFile).PullAsync(program.Image, cancellationToken);
        var image = await cri.TryGetImageAsync(program.Image, cancellationToken)
            ?? throw new ImageContentException("the container runtime removed it again. Free space on its disk.");
        await new ImageExtractor(content, MachineArchitecture.Host.Name).TakeAsync(
            image.Id,
            Places,
            paths.At(program.Path),
            cancellationToken
        );
    }

    /// <summary>
    /// Marks a kubelet binary as recently used, so that pruning keeps it. Called just before the kubelet starts from that binary.
    /// </summary>
    /// <param name="program">Null for the kubelet installed on the machine.</param>
    public void Use(KubeletBinary? program)
    {
        if (program is not null && Has(program))
            Directory.SetLastWriteTimeUtc(FolderOf(program), time.GetUtcNow().UtcDateTime);
    }

    /// <summary>Removes all extracted kubelet binaries except the current and the previous one.</summary>
    /// <param name="present">Null for the kubelet installed on the machine.</param>
    public void Prune(KubeletBinary? present)
    {
        if (!Directory.Exists(paths.KubeletProgramsDirectory))
            return;
        var others = new DirectoryInfo(paths.KubeletProgramsDirectory)
            .GetDirectories()
            .Where(folder => present is null || folder.FullName != FolderOf(present))
            // Sort empty folders last. A folder is empty if its image contained no kubelet.
            .OrderByDescending(folder => File.Exists(Path.Combine(folder.FullName, "kubelet")))
            .ThenByDescending(folder => folder.LastWriteTimeUtc);
        foreach (var folder in others.Skip(1))
            folder.Delete(recursive: true);
    }

    private string FolderOf(KubeletBinary program) => Path.GetDirectoryName(paths.At(program.Path))!;
}
