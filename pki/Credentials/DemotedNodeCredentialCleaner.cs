using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>Reduces the credentials of a demoted control-plane node to those of a worker. Every step can be repeated.</summary>
public static class DemotedNodeCredentialCleaner
{
    /// <summary>Issues this node's worker certificate into a staging folder, while the node still has the cluster CA's key.</summary>
    /// <param name="uid">The uid of the node's ControlPlaneNode, to which a worker's identity is bound.</param>
    public static void Issue(SignerSet signers, PkiSettings settings, NodeIdentity worker, string uid, NodePaths staging, TimeProvider time)
    {
        var leaf = LeafCatalog.Agent(worker, staging) with { FurtherOrganization = NodeUidGroup.GroupOf(uid) };
        new LeafIssuer(signers, settings, time).EnsureAll([leaf], _ => true);
    }

    /// <summary>Deletes all control-plane keys, and installs the staged worker certificate. The kubelet keeps its certificates.</summary>
    /// <exception cref="InvalidDataException">The staging folder lacks the worker certificate or its key.</exception>
    public static void Install(PkiSettings settings, NodeIdentity worker, NodePaths staging, NodePaths paths)
    {
        var leaf = LeafCatalog.Agent(worker, staging);
        var staged = new KeyPairFiles(leaf.Directory!, leaf.FileName).Read()
            ?? throw new InvalidDataException($"{leaf.CertificatePath} is missing");
        var (trust, spares) = (Path.Combine(paths.PkiDirectory, "ca.crt"), paths.SparesOf(paths.StateDirectory));
        string[] secrets =
        [
            .. Directory.EnumerateFileSystemEntries(paths.PkiDirectory).Where(entry => entry != trust && entry != spares.Root),
            .. FileShredder
                .FilesBelow(paths.KubeadmFilesDirectory)
                .Where(file => Path.GetExtension(file) is ".key" or ".conf" || TemporaryFiles.Includes(file)),
            spares.SignersDirectory,
            paths.CredentialsDirectory,
            paths.EncryptionConfigDirectory,
            paths.ControllerManagerKubeconfig,
            paths.SchedulerKubeconfig,
            paths.OperatorKubeconfig,
            paths.AdminKubeconfig,
            paths.SuperAdminKubeconfig,
            paths.SignersDirectory,
            .. TemporaryFiles.OfInterruptedWork(paths),
        ];
        foreach (var secret in secrets)
            FileShredder.Destroy(secret);

        new KeyPairFiles(paths.PkiDirectory, leaf.FileName).Write(staged.Chain, PrivateKey.FromPem(staged.Key));
        NodeCredentials.EnsureWorkerFiles(File.ReadAllText(trust), settings, worker, paths);
    }
}
