using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Recreates from a node's disk cpctl's objects other than CRDs and shared roles: cluster-info, each agent's roles, and this node's
/// encrypted copy of the cluster's CA and signing keys.
/// </summary>
public sealed class ApiObjectsFromDiskRestorer(NodePaths paths, NodeIdentity node)
{
    private readonly LocalSignerSetCache _signers = new(paths);

    public string NodeName => node.Name;

    /// <exception cref="InvalidOperationException">The node has no CA and signing keys on its disk.</exception>
    public SignerSet Signers => _signers.Required();

    /// <summary>
    /// Runs work with a short-lived administrator certificate, for tasks that must succeed even if the cluster's RBAC is broken.
    /// </summary>
    /// <param name="access">How to reach the cluster.</param>
    /// <param name="user">The middle part of the user name in audit logs, cpctl:USER:NODE, such as "operator".</param>
    public async Task AdministrateAsync(
        ClusterConnectionConfig access,
        string user,
        Func<KubernetesClient, Task> work,
        TimeProvider time,
        ILoggerFactory loggers
    )
    {
        var administrator = ShortLivedAdminCredentials.Of(access, Signers, $"cpctl:{user}:{node.Name}", ShortLivedClientCert.Usual, time);
        using var client = new KubernetesClient(administrator, time, loggers.CreateLogger<KubernetesClient>());
        await work(client);
    }

    /// <summary>
    /// The manifests of cluster-info and of the agents' roles. Apply them only when the objects are missing; other controllers keep their
    /// content current.
    /// </summary>
    /// <param name="controlPlane">Null while the ControlPlane is missing; cluster-info is then left out.</param>
    /// <param name="nodes">The control-plane nodes.</param>
    public IReadOnlyList<JsonObject> Manifests(ControlPlane? controlPlane, IEnumerable<ControlPlaneNode> nodes)
    {
        List<JsonObject> all = [.. nodes.Where(one => one.Spec.Role == NodeRoles.ControlPlane).SelectMany(ClusterRbac.ForAgent)];
        if (controlPlane is not null)
            all.Add(Info(controlPlane, Signers));

        return all;
    }

    /// <summary>A patch that restores the fields of cluster-info that joining relies on; null when it is correct or missing.</summary>
    public async Task<JsonObject?> RepairedInfoAsync(
        IKubernetesClient client,
        ControlPlane controlPlane,
        CancellationToken cancellationToken
    )
    {
        if (
            await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken) is not { } stored
        )
        {
            return null;
        }
        var signers = Signers;

        // Use this node's CAs only if they are the newest: around a rotation, cluster-info may list CAs that the node still lacks.
        var isNewest = controlPlane.Status is { Rotation: null } status && signers.Generation == (status.Keys?.Generation ?? 0);
        return ClusterInfo.Repair(stored, Info(controlPlane, signers), isNewest);
    }

    private JsonObject Info(ControlPlane controlPlane, SignerSet signers) =>
        ClusterInfo.Of(controlPlane.Spec.ClusterName, controlPlane.Endpoint ?? node.Endpoint, signers.Cluster.Bundle, signers.ClusterId);

    /// <summary>
    /// Stores a copy of the cluster's CA and signing keys, encrypted for this node, in their Secret if that copy is missing. Each node does
    /// this for itself, because no other node has its encryption key.
    /// </summary>
    /// <returns>Whether the Secret was changed.</returns>
    public async Task<bool> EnsureSealedAsync(
        IKubernetesClient client,
        IEnumerable<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        // A node that is leaving or demoted gets no new encrypted copy of the cluster's keys.
        if (!nodes.Any(one => one.Metadata.Name == node.Name && one.Spec is { Role: NodeRoles.ControlPlane, Leave: not true }))
            return false;
        var sealedSigners = new SignersSecretStore(client);
        if (await sealedSigners.RecipientAsync(node.Name, cancellationToken) is not null)
            return false;
        using var key = SealingKey.LoadOrCreate(paths);
        var own = Signers;
        if (await sealedSigners.PutAsync(own, node.Name, key.PublicKey, cancellationToken))
            return true;

        if (await sealedSigners.GenerationAsync(cancellationToken) is { } published && published != own.Generation)
        {
            TrackedWorkAttempt.Fail(
                $"{node.Name} has generation {own.Generation} of the cluster's keys, and the API has {published} without a copy for it",
                "run `cpctl reset` on each node with the older generation, and join it again"
            );
        }

        return false;
    }
}
