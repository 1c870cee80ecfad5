using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Nodes;

/// <summary>
/// A directory that mirrors the files of a kubeadm node: the originals during an adoption, or generated ones during an ejection. It is
/// created and removed atomically.
/// </summary>
internal sealed class KubeadmFileTree(NodePaths node)
{
    /// <summary>
    /// The certificate that kubeadm's kubelet renews itself. It stays on the node, unused, while cpctl manages the kubelet.
    /// </summary>
    public const string KubeletClient = "kubelet-client-current.pem";

    /// <summary>The name of the saved symlink to kubeadm's certificatesDir, if that is not /etc/kubernetes/pki.</summary>
    private const string OtherPki = "certificates";

    /// <summary>The CA keys and admin credentials that only kubeadm needs. cpctl keeps the CA keys in a separate store.</summary>
    private static readonly string[] AdminKeyFiles = ["pki/ca.key", "pki/front-proxy-ca.key", "pki/etcd/ca.key", "super-admin.conf"];

    private static readonly string[] KubeletPair = ["kubelet.crt", "kubelet.key"];

    private static readonly EnumerationOptions Below = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.None,
        MaxRecursionDepth = 8,
    };

    public NodePaths Paths { get; } = new(node.KubeadmFilesDirectory);

    public bool Exists => Directory.Exists(Paths.Root);

    /// <summary>Whether the tree has a manifest of etcd. It has none if the member ran as a service.</summary>
    public bool HasEtcdPod => File.Exists(LinkedManifest(ComponentNames.Etcd) ?? Paths.Manifest(ComponentNames.Etcd));

    public EtcdDataDirectoryAdopter EtcdData { get; } = new(node);

    private string Partial => node.KubeadmStagingDirectory;

    /// <summary>Returns an empty staging directory for a new tree. <see cref="CompleteAsync"/> moves it into place.</summary>
    public NodePaths Begin()
    {
        Discard();
        DirectoryCreator.Ensure(Partial, FileModes.SecretDirectory);
        return new(Partial);
    }

    public void Discard()
    {
        if (Directory.Exists(Partial))
            Directory.Delete(Partial, recursive: true);
    }

    /// <summary>Replaces this tree with the staged one, whose files are flushed to disk first.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        if (Exists)
            Directory.Delete(Paths.Root, recursive: true);
        await ProgramRunResult.RunAsync("sync", ["-f", Partial], cancellationToken);
        Directory.Move(Partial, Paths.Root);
    }

    /// <summary>Copies every file that an adoption replaces or removes.</summary>
    /// <param name="controlPlane">The node's control plane; null on a worker.</param>
    public async Task KeepOriginalsAsync(KubeadmNode? controlPlane, CancellationToken cancellationToken)
    {
        var copy = Begin();
        string[] files =
        [
            .. ComponentPod.Components.Select(node.Manifest),
            .. Directory.EnumerateFiles(node.KubernetesDirectory, "*.conf"),
            .. Directory.Exists(node.PkiDirectory) ? Directory.EnumerateFiles(node.PkiDirectory, "*", Below) : [],
            .. KubeletPair.Select(name => Path.Combine(node.KubeletPkiDirectory, name)),
            node.KubeletConfigFile,
        ];
        foreach (var file in files.Where(File.Exists))
            Copy(file, copy.At(node.OnNode(file)));
        CopyDirectoryOwners(node, copy);
        if (controlPlane is not null)
        {
            EtcdData.Record(controlPlane.EtcdDataDirectory, copy);

            // A certificatesDir elsewhere is not copied, because cpctl leaves it alone.
            if (FileLocation.Real(controlPlane.PkiDirectory) != FileLocation.Real(node.PkiDirectory))
                AtomicSymlink.Point(copy.At(OtherPki), controlPlane.PkiDirectory);
        }

        await CompleteAsync(cancellationToken);
    }

    /// <summary>
    /// Returns why the saved kubeadm files can't be restored, such as a certificate that has expired meanwhile; null if they can.
    /// </summary>
    public string? Obstacle(DateTimeOffset now)
    {
        if (!Exists)
            return File.Exists(node.NodeIdentityFile) ? $"{Paths.Root} is missing: use `cpctl eject`" : null;

        var pki = Directory.Exists(Paths.At(OtherPki)) ? FileLocation.Real(Paths.At(OtherPki)) : Paths.PkiDirectory;
        string[] files = [Path.Combine(pki, "apiserver.crt"), Path.Combine(node.KubeletPkiDirectory, KubeletClient)];
        return files.Where(File.Exists).FirstOrDefault(IsExpired) is { } file
            ? $"{file} has expired since the adoption: use `cpctl eject`"
            : null;

        bool IsExpired(string pem)
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(pem));
            return certificate.NotAfter.ToUniversalTime() < now.UtcDateTime;
        }
    }

    /// <summary>
    /// Deletes the files that would let kubeadm change the node, unless another pod or unit uses them. Their saved copies remain.
    /// </summary>
    public void Disarm()
    {
        var files = AdminKeyFiles.Select(name => Path.Combine(node.KubernetesDirectory, name)).Where(File.Exists);
        foreach (var file in new UnusedFileFinder(node).Unused(files))
            File.Delete(file);
    }

    /// <summary>Warns of a kubeconfig that <see cref="Disarm"/> keeps but nothing renews, and of an installer's renewal timer.</summary>
    public IEnumerable<string> Risks()
    {
        if (File.Exists(node.SuperAdminKubeconfig) && new UnusedFileFinder(node).Unused([node.SuperAdminKubeconfig]) is [])
            yield return "super-admin.conf stays because a pod or unit uses it, but cpctl does not renew it: use admin.conf there";

        // Kubespray and KubeKey install this timer. Its script removes the control plane's pods on all nodes at the same time.
        const string Timer = "k8s-certs-renew.timer";
        if (File.Exists(node.At($"etc/systemd/system/{Timer}")))
            yield return $"{Timer} would restart cpctl's pods: run `systemctl disable --now {Timer}` on every control-plane node";
    }

    /// <summary>Copies the saved kubeadm files, except the static pod manifests, to their paths on the node.</summary>
    public void PlaceFiles()
    {
        var files = new[] { Paths.KubernetesDirectory, Paths.KubeletDirectory }.SelectMany(top =>
            Directory.EnumerateFiles(top, "*", Below)
        );
        foreach (var file in files.Where(file => Path.GetDirectoryName(file) != Paths.ManifestsDirectory))
            Copy(file, node.At(Paths.OnNode(file)));
        CopyDirectoryOwners(Paths, node);
    }

    public void PlaceManifest(string component) => Copy(Paths.Manifest(component), node.Manifest(component));

    /// <summary>Whether the node's manifest of a component already matches the saved or generated kubeadm manifest.</summary>
    public bool IsPlaced(string component) =>
        File.Exists(node.Manifest(component))
        && File.ReadAllText(node.Manifest(component)) == File.ReadAllText(LinkedManifest(component) ?? Paths.Manifest(component));

    /// <summary>Deletes the saved files after the return to kubeadm, and cpctl's links and copies for nonstandard paths.</summary>
    public void Delete()
    {
        EtcdData.Unlink();
        var tokenKey = Path.Combine(node.PkiDirectory, "sa.key");
        if (Directory.Exists(Paths.At(OtherPki)) && File.Exists(tokenKey) && !File.Exists(Paths.At(node.OnNode(tokenKey))))
            File.Delete(tokenKey);

        // Remove pki/etcd if cpctl created it because the installer keeps etcd's CA elsewhere. cpctl never creates it on a worker.
        var isControlPlane = File.Exists(Paths.Manifest(ComponentNames.ApiServer));
        if (isControlPlane && Directory.Exists(node.EtcdPkiDirectory) && !Directory.Exists(Paths.EtcdPkiDirectory))
        {
            File.Delete(Path.Combine(node.EtcdPkiDirectory, "ca.crt"));
            if (!FileLocation.IsLink(node.EtcdPkiDirectory) && !Directory.EnumerateFileSystemEntries(node.EtcdPkiDirectory).Any())
                Directory.Delete(node.EtcdPkiDirectory);
        }

        Discard();
        Directory.Move(Paths.Root, Partial);
        Discard();
    }

    /// <summary>Copies the ownership of the directories whose owner the agent changes to root.</summary>
    private static void CopyDirectoryOwners(NodePaths source, NodePaths target)
    {
        string[] directories = [source.KubernetesDirectory, source.ManifestsDirectory, source.PkiDirectory, source.EtcdPkiDirectory];
        foreach (var directory in directories)
            FileOwnerSetter.Copy(directory, FileLocation.Real(target.At(source.OnNode(directory))));
    }

    /// <summary>Copies a file with its mode and owner, or a link as a link.</summary>
    private static void Copy(string source, string target)
    {
        DirectoryCreator.Ensure(Path.GetDirectoryName(target)!);

        // The container runtime creates an empty directory in place of a missing file that a pod mounts.
        if (Directory.Exists(target) && !FileLocation.IsLink(target))
            Directory.Delete(target);
        if (new FileInfo(source).LinkTarget is { } link)
        {
            AtomicSymlink.Point(target, link);
            return;
        }

        AtomicFile.Copy(source, target, File.GetUnixFileMode(source));
        FileOwnerSetter.Copy(source, target);
    }

    /// <summary>
    /// The target of a saved manifest that is a symlink; null if it is not one. A relative link is valid only in its original place.
    /// </summary>
    private string? LinkedManifest(string component) =>
        new FileInfo(Paths.Manifest(component)).LinkTarget is { } link ? Path.GetFullPath(link, node.ManifestsDirectory) : null;
}
