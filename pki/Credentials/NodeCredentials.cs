using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>
/// Writes a node's certificates, keys and kubeconfigs under /etc/kubernetes, /var/lib/kubelet/pki and /var/lib/cpctl. They derive from the
/// cluster's CAs and keys, the settings and the node's name. Idempotent: runs at bootstrap, at join, and periodically in the agent.
/// </summary>
public static class NodeCredentials
{
    /// <summary>Issues and writes all of a control-plane node's credentials; needs no API.</summary>
    /// <param name="signers">The cluster's CAs and keys.</param>
    /// <param name="settings">Names and lifetimes.</param>
    /// <param name="node">The node that the credentials are for.</param>
    /// <param name="paths">The node's file locations.</param>
    /// <param name="requested">Selects by name the leaves to reissue even if they are valid; null for none.</param>
    /// <param name="kmsEndpoints">The KMS plugin endpoints that the node's API server can reach; null for all that the keys use.</param>
    public static CredentialsUpdateResult EnsureControlPlane(
        SignerSet signers,
        PkiSettings settings,
        NodeIdentity node,
        NodePaths paths,
        TimeProvider time,
        Func<string, bool>? requested = null,
        IReadOnlyList<string>? kmsEndpoints = null
    )
    {
        var written = new List<string>();
        Prepare(paths);
        WriteTrust(signers, paths, written);
        WriteEncryption(signers.Encryption, kmsEndpoints ?? signers.Encryption.KmsEndpoints, paths, written);

        var catalog = LeafCatalog.ForControlPlane(settings, node, paths, AdminRoleBindingMarkerFile.IsSet(paths));
        var leaves = new LeafIssuer(signers, settings, time).EnsureAll(catalog, requested);
        foreach (var embedded in catalog.Where(leaf => leaf.Kubeconfig is not null))
        {
            if (new KubeconfigKeyPair(embedded.Kubeconfig!, embedded.CommonName, settings, signers.Cluster.Bundle).Refresh())
                written.Add(embedded.Kubeconfig!);
        }

        WriteKubeconfigs(settings, node, paths, written);
        PublishToComponents(paths, written);
        return new CredentialsUpdateResult(leaves, Trusted(signers, paths), written);
    }

    /// <summary>Writes a worker's CA bundle and kubeconfigs. Its certificates come from the operator.</summary>
    /// <param name="authorities">The cluster's CAs, PEM.</param>
    public static CredentialsUpdateResult EnsureWorkerFiles(string authorities, PkiSettings settings, NodeIdentity node, NodePaths paths)
    {
        var written = new List<string>();
        DirectoryCreator.Ensure(paths.KubernetesDirectory);
        var trust = ClusterTrust(paths);
        Write(trust, authorities, FileModes.Public, written);
        WriteKubeconfigs(settings, node, paths, written);
        var bundle = AuthorityBundle.Read(authorities);
        return new CredentialsUpdateResult([], [.. TrustedCaSummary.OfBundle(bundle, "ca", trust)], written);
    }

    private static void Prepare(NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.SignersDirectory, FileModes.SecretDirectory);
        DirectoryCreator.Ensure(paths.EncryptionConfigDirectory, FileModes.SecretDirectory);
        DirectoryCreator.Ensure(paths.CredentialsDirectory, FileModes.SecretDirectory);
        DirectoryCreator.Ensure(paths.KubernetesDirectory);
    }

    private static void WriteTrust(SignerSet signers, NodePaths paths, List<string> written)
    {
        Write(ClusterTrust(paths), signers.Cluster.Bundle, FileModes.Public, written);
        Write(EtcdTrust(paths), signers.Etcd.Bundle, FileModes.Public, written);
        Write(FrontProxyTrust(paths), signers.FrontProxy.Bundle, FileModes.Public, written);
        Write(Path.Combine(paths.PkiDirectory, "sa.pub"), signers.ServiceAccounts.PublicBundle, FileModes.Public, written);
        Write(Path.Combine(paths.PkiDirectory, "sa.key"), signers.ServiceAccounts.Active.ToPem(), FileModes.Secret, written);

        // Write the active CA to separate files, because the controller manager can only sign CSRs with a CA from files.
        Write(paths.ClusterSigningCertificate, signers.Cluster.Active.CertificatePem, FileModes.Secret, written);
        Write(paths.ClusterSigningKey, signers.Cluster.Active.Key.ToPem(), FileModes.Secret, written);
    }

    /// <summary>
    /// Writes the EncryptionConfiguration into every directory that an API server may mount: one for each set of KMS plugins. A KMS key
    /// that is not active yet goes only into the directory for <paramref name="kmsEndpoints"/>. An API server that mounts another directory
    /// has an older manifest, which may lack the plugin's socket; after a restart, that server would keep waiting for the socket.
    /// </summary>
    private static void WriteEncryption(EncryptionKeys keys, IReadOnlyList<string> kmsEndpoints, NodePaths paths, List<string> written)
    {
        var current = paths.EncryptionConfigs(kmsEndpoints);
        DirectoryCreator.Ensure(current, FileModes.SecretDirectory);
        foreach (var directory in Directory.GetDirectories(paths.EncryptionConfigDirectory).Prepend(paths.EncryptionConfigDirectory))
        {
            var seen = keys.Within(directory == current ? kmsEndpoints : []);
            var file = Path.Combine(directory, Path.GetFileName(paths.EncryptionConfigFile));
            Write(file, EncryptionConfiguration.Render(seen), FileModes.Secret, written);
        }
    }

    private static IReadOnlyList<TrustedCaSummary> Trusted(SignerSet signers, NodePaths paths) =>
        [
            .. TrustedCaSummary.Of(signers.Cluster, "ca", ClusterTrust(paths)),
            .. TrustedCaSummary.Of(signers.Etcd, "etcd/ca", EtcdTrust(paths)),
            .. TrustedCaSummary.Of(signers.FrontProxy, "front-proxy-ca", FrontProxyTrust(paths)),
        ];

    private static string ClusterTrust(NodePaths paths) => Path.Combine(paths.PkiDirectory, "ca.crt");

    private static string EtcdTrust(NodePaths paths) => Path.Combine(paths.EtcdPkiDirectory, "ca.crt");

    private static string FrontProxyTrust(NodePaths paths) => Path.Combine(paths.PkiDirectory, "front-proxy-ca.crt");

    private static void WriteKubeconfigs(PkiSettings settings, NodeIdentity node, NodePaths paths, List<string> written)
    {
        foreach (var (path, content) in KubeconfigCatalog.For(settings, node, paths))
            Write(path, content.ToYaml(), FileModes.Secret, written);
    }

    /// <summary>
    /// Copies each component's subset of the files in kubeadm's layout into its own directory. Must run after they are written.
    /// </summary>
    private static void PublishToComponents(NodePaths paths, List<string> written)
    {
        foreach (var component in ComponentCredentialAllowlist.All(paths))
        {
            var directory = paths.Credentials(component.Component);
            if (new ComponentCredentialDir(directory, component.User).Publish(component.Files))
                written.Add(directory);
        }
    }

    private static void Write(string path, string content, UnixFileMode mode, List<string> written)
    {
        if (AtomicFile.Write(path, content, mode))
            written.Add(path);
        else
            FileOwnerSetter.Keep(path, ComponentUserIds.Root);
    }
}

/// <summary>
/// The result of a <see cref="NodeCredentials"/> run: the node's certificates, its trusted CAs and the files that were written.
/// </summary>
/// <param name="Leaves">Every leaf certificate; <see cref="LeafCheckResult.Changed"/> tells which were reissued and why.</param>
/// <param name="Authorities">The CAs that the node trusts.</param>
/// <param name="Written">The other files that changed: trust bundles, kubeconfigs, keys.</param>
public sealed record CredentialsUpdateResult(
    IReadOnlyList<LeafCheckResult> Leaves,
    IReadOnlyList<TrustedCaSummary> Authorities,
    IReadOnlyList<string> Written
)
{
    public bool Changed => Written.Count > 0 || Leaves.Any(leaf => leaf.Changed);
}
