using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Import;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Signers;

namespace Cpctl.Adoption.Doctor;

/// <summary>The control-plane node on which <c>cpctl doctor</c> runs, with methods that read its files.</summary>
/// <param name="Kubeadm">Null on a cpctl node.</param>
internal sealed record DoctorLocalNode(NodePaths Paths, string Name, IReadOnlyList<StaticPodManifestFile> Manifests, KubeadmNode? Kubeadm)
{
    public ComponentPod? ApiServer => StaticPodManifestFile.PodOf(Manifests, ComponentNames.ApiServer);

    /// <summary>Whether etcd runs in static pods, and neither as a service nor on other machines.</summary>
    public bool HasEtcdPod => Kubeadm is null or { HasExternalEtcd: false, EtcdService: null };

    /// <exception cref="CpctlException">Exit code 2: not run as root, or not on a control-plane node.</exception>
    public static DoctorLocalNode Read(NodeServices services)
    {
        var paths = services.Paths;
        if (!services.Host.IsRoot)
            throw Refusal("not running as root, and only root may read the node's keys");

        if (NodeIdentity.TryLoad(paths) is { } own)
        {
            return own.Role == NodeRole.ControlPlane
                ? new(paths, own.Name, StaticPodManifestFile.ReadAll(paths), null)
                : throw Refusal($"{own.Name} is a worker");
        }

        return KubeadmNode.TryRead(paths, services.Host) is { } node
            ? new(paths, node.Name, node.Manifests, node)
            : throw Refusal($"{paths.KubernetesDirectory} has no manifest and no certificate of a control plane");
    }

    public IReadOnlyList<InspectedCertificateFile> InspectCertificates(DateTimeOffset now) =>
        [.. (Kubeadm is null ? OwnCertificates() : KubeadmCertificates.Of(Kubeadm)).Select(file => Inspect(file, now))];

    /// <summary>
    /// Finds the encryption provider that writes Secrets: the first one of the first EncryptionConfiguration entry that covers them.
    /// </summary>
    /// <exception cref="InvalidDataException">The API server's manifest or its configuration can't be read.</exception>
    public string ReadSecretProvider() =>
        ApiServerEncryptionConfig
            .Read(Paths, ApiServer ?? throw new InvalidDataException("this node has no manifest of kube-apiserver"))
            .Writers.FirstOrDefault(use => use.Resource is "secrets" or "*." or "*.*")
            ?.Provider
        ?? EncryptionProviderEntry.NoEncryption;

    public static CpctlException Refusal(string why) =>
        new(
            ExitCode.BadInput,
            "this machine can't be examined",
            why,
            "Run the command as root on a control-plane node of kubeadm or cpctl."
        );

    private IEnumerable<CertificateFile> OwnCertificates() =>
        new[] { Paths.PkiDirectory, Paths.EtcdPkiDirectory, Paths.KubeletPkiDirectory }
            .Where(Directory.Exists)
            .SelectMany(directory => Directory.EnumerateFiles(directory, "*.crt"))
            .Append(Paths.AdminKubeconfig)
            .Select(path => new CertificateFile(
                Path.GetFileNameWithoutExtension(path),
                path,
                path.EndsWith("ca.crt", StringComparison.Ordinal) ? CertificateRenewer.Rotation : CertificateRenewer.Agent
            ));

    private static InspectedCertificateFile Inspect(CertificateFile file, DateTimeOffset now)
    {
        try
        {
            return new(file, new PkiFileInspector(now, AuthoritiesOf(file)).Inspect(file.Path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var defect = e is FileNotFoundException or DirectoryNotFoundException ? "the file is missing" : e.Message;
            return new(
                file,
                new PkiFileReport
                {
                    File = file.Path,
                    Kind = "unknown",
                    Defects = [defect],
                }
            );
        }
    }

    /// <returns>The CAs to verify the certificate with; null if it has no CA file, or an unusable one (reported separately).</returns>
    private static X509Certificate2Collection? AuthoritiesOf(CertificateFile file)
    {
        try
        {
            return file.Authority is { } path && AuthorityBundle.Read(File.ReadAllText(path)) is { Count: > 0 } found ? found : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }
}
