using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>
/// Repairs the credentials that the kubelet and the agent need to start. It uses neither CA keys nor the API, because a worker has no CA
/// keys and can't reach the API without these files.
/// </summary>
public sealed class StartupCredentialRepair(NodeIdentity node, NodePaths paths, FileRepair repair)
{
    /// <summary>
    /// Restores the CA bundle and the kubelet's and agent's certificates from their spare copies where needed, and regenerates the
    /// kubeconfigs.
    /// </summary>
    /// <param name="lost">Receives the path of each file that has no usable spare copy either.</param>
    /// <returns>Whether a kubelet kubeconfig was rewritten. If so, a running kubelet may still use the old content.</returns>
    public bool Repair(PkiSettings settings, Action<string> lost)
    {
        if (repair.Keep(Trust, ReadTrust, mode: FileModes.Public) is FileRepairResult.Missing or FileRepairResult.Damaged)
            lost(Trust(paths));

        var spares = LeafCatalog.ForWorker(node, paths.SparesOf(paths.PkiDirectory));
        foreach (var (leaf, spare) in LeafCatalog.ForWorker(node, paths).Zip(spares))
            KeepPair(new KeyPairFiles(leaf.Directory!, leaf.FileName), new KeyPairFiles(spare.Directory!, spare.FileName), lost);

        var wasChanged = false;
        foreach (var (path, content) in KubeconfigCatalog.For(settings, node, paths))
        {
            var isKubelets = File.Exists(path) && (path == paths.KubeletKubeconfig || path == paths.LocalKubeletKubeconfig);
            wasChanged |= repair.Restore(path, content.ToYaml()) && isKubelets;
        }

        return wasChanged;
    }

    private static string Trust(NodePaths paths) => Path.Combine(paths.PkiDirectory, "ca.crt");

    private static string? ReadTrust(NodePaths paths) =>
        AuthorityBundle.Fingerprints(File.ReadAllText(Trust(paths))) is [var first, ..] ? first : null;

    /// <summary>Reads a certificate and its key; null unless they belong together.</summary>
    private static StoredLeaf? ReadPair(KeyPairFiles files) =>
        files.Read() is { } stored ? PureCalls.Current.Call(stored, IfMatching) : null;

    private static StoredLeaf? IfMatching(StoredLeaf stored)
    {
        try
        {
            X509Certificate2.CreateFromPem(stored.Chain, stored.Key).Dispose();
            return stored;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private void KeepPair(KeyPairFiles own, KeyPairFiles spare, Action<string> lost)
    {
        var (present, kept) = (ReadPair(own), ReadPair(spare));
        if (present is not null)
        {
            if (present.Chain != kept?.Chain)
            {
                DirectoryCreator.Ensure(paths.SparesOf(own.Path).Root, FileModes.SecretDirectory);
                spare.Write(present.Chain, PrivateKey.FromPem(present.Key));
            }

            return;
        }

        if (kept is null)
        {
            lost(own.Path);
            return;
        }

        // Archive the unusable certificate but not its key: the key may be intact, and the archive must hold no key in use.
        if (own.Read() is not null)
            repair.ArchiveCopy(own.Path);

        own.Write(kept.Chain, PrivateKey.FromPem(kept.Key));
    }
}
