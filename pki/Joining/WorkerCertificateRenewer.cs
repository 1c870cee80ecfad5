using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Maintains a worker's leaf certificates. They are checked like a control-plane node's, but the operator signs them because a worker has
/// no CA keys.
/// </summary>
public sealed class WorkerCertificateRenewer(IKubernetesClient client, NodePaths paths, TimeProvider time)
{
    /// <summary>
    /// Requests the certificates that are missing, wrong or due for renewal. The agent's own certificate must still be valid.
    /// </summary>
    /// <param name="authorities">The CAs that this worker trusts, the signing one first.</param>
    /// <exception cref="Cpctl.Api.Contract.CpctlException">A request was denied, with the operator's reason.</exception>
    public async Task<IReadOnlyList<LeafCheckResult>> EnsureAllAsync(
        NodeIdentity node,
        X509Certificate2Collection authorities,
        KeyAlgorithm algorithm,
        TimeSpan? renewBefore,
        CancellationToken cancellationToken
    )
    {
        var outcomes = new List<LeafCheckResult>();
        foreach (var leaf in LeafCatalog.ForWorker(node, paths))
            outcomes.Add(await EnsureAsync(leaf, node, authorities, algorithm, renewBefore, cancellationToken));

        return outcomes;
    }

    private async Task<LeafCheckResult> EnsureAsync(
        LeafSpec leaf,
        NodeIdentity node,
        X509Certificate2Collection authorities,
        KeyAlgorithm algorithm,
        TimeSpan? renewBefore,
        CancellationToken cancellationToken
    )
    {
        var store = new KeyPairFiles(leaf.Directory!, leaf.FileName);
        var stored = store.Read();
        var defect = LeafInspector.Inspect(
            leaf,
            stored,
            authorities[0],
            LeafInstaller.Followers(authorities[0]),
            algorithm,
            renewBefore,
            time.GetUtcNow()
        );
        if (defect == LeafDefect.None)
        {
            var found = LeafInspector.Certificate(stored)!;
            return new LeafCheckResult(leaf.Name, store.Path, defect, CertificateSummary.Of(found, renewBefore))
            {
                SignedBy = Signer(found, authorities),
            };
        }

        var key = PendingCsrKeyFile.LoadOrCreate(leaf, algorithm);
        var isAgent = leaf.Name == "agent";
        var pem = isAgent
            ? NodeCsrBuilder.Create(node.Name, node.Ip, NodeRole.Worker, key, sealing: null)
            : NodeCsrBuilder.ForLeaf(leaf, key);
        var request = NodeCsrBuilder.ToObject(
            $"cpctl-{leaf.FileName}",
            node.Name,
            isAgent ? WellKnownNames.NodeSigner : WellKnownNames.KubeletSigner,
            leaf.Use,
            pem
        );
        var chain = await new CertificateRequester(client, time).RequestAsync(request, waiting: null, cancellationToken);
        var outcome = LeafInstaller.Install(leaf, chain, key, defect, renewBefore);
        return outcome with { SignedBy = Signer(LeafInspector.Certificate(store.Read())!, authorities) };
    }

    private static string? Signer(X509Certificate2 leaf, X509Certificate2Collection authorities) =>
        authorities.FirstOrDefault(authority => LeafInspector.IsSignedBy(leaf, authority)) is { } signer
            ? AuthorityBundle.Fingerprint(signer)
            : null;
}
