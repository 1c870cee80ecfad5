using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>The joining node's side of a join: requests the node's identity with a token and stores it for the agent.</summary>
public sealed class NodeJoinClient(IKubernetesClient client, NodePaths paths, TimeProvider time)
{
    /// <summary>
    /// Requests agent.crt and writes it, its key and ca.crt. Repeatable: a retry uses the same keys, so an interrupted join continues with
    /// its original token.
    /// </summary>
    /// <param name="authority">The cluster CA, verified by its hash (<see cref="PinnedCaFetcher"/>).</param>
    /// <param name="waiting">Called while there is no answer.</param>
    /// <exception cref="CpctlException">Exit code 3: the request was refused. The message has the operator's reason.</exception>
    public async Task<LeafCheckResult> RequestIdentityAsync(
        string node,
        string ip,
        NodeRole role,
        X509Certificate2 authority,
        Action<TimeSpan>? waiting,
        CancellationToken cancellationToken
    )
    {
        var leaf = LeafCatalog.Agent(new NodeIdentity(node, ip, role, Guid.Empty, ""), paths);
        var key = PendingCsrKeyFile.LoadOrCreate(leaf, KeyAlgorithm.EcdsaP256);
        using var sealing = role == NodeRole.ControlPlane ? SealingKey.LoadOrCreate(paths) : null;
        var pem = NodeCsrBuilder.Create(node, ip, role, key, sealing?.PublicKey);
        var request = NodeCsrBuilder.ToObject("cpctl-join", node, WellKnownNames.NodeSigner, LeafKeyUsage.Client, pem);

        var chain = await new CertificateRequester(client, time).RequestAsync(request, waiting, cancellationToken);
        AtomicFile.Write(Path.Combine(paths.PkiDirectory, "ca.crt"), authority.ExportCertificatePem() + "\n", FileModes.Public);
        return LeafInstaller.Install(leaf, chain, key, LeafDefect.Missing, renewBefore: null);
    }

    /// <summary>Tests the bootstrap token with a CSR for a throwaway key. Writes no file; the client must be in dry-run mode.</summary>
    /// <exception cref="CpctlException">The token is rejected (exit code 3), or the API is unreachable (4) or fails (1).</exception>
    public Task CheckTokenAsync(string node, string ip, NodeRole role, CancellationToken cancellationToken)
    {
        var pem = NodeCsrBuilder.Create(node, ip, role, PrivateKey.Create(KeyAlgorithm.EcdsaP256), sealing: null);
        var request = NodeCsrBuilder.ToObject("cpctl-join", node, WellKnownNames.NodeSigner, LeafKeyUsage.Client, pem);
        return ApiErrorTranslator.ExplainAsync(() => new CertificateRequester(client, time).SubmitAsync(request, cancellationToken));
    }

    /// <summary>Whether this node has a currently valid agent certificate for the given name and role, signed by the given CA.</summary>
    public bool HasIdentity(string node, string ip, NodeRole role, X509Certificate2 authority)
    {
        var leaf = LeafCatalog.Agent(new NodeIdentity(node, ip, role, Guid.Empty, ""), paths);
        return LeafInspector.Inspect(
                leaf,
                new KeyPairFiles(leaf.Directory!, leaf.FileName).Read(),
                authority,
                LeafInstaller.Followers(authority),
                null,
                null,
                time.GetUtcNow()
            ) == LeafDefect.None;
    }
}
