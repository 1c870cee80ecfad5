using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Creates the API objects that a joining node needs once its certificate request is approved. Every step is idempotent. The certificate is
/// signed last, because the node starts as soon as it has it.
/// </summary>
internal sealed class JoiningNodeRegistrar(IKubernetesClient client, NodeAddressIndex addresses)
{
    /// <summary>
    /// Binds a single-use bootstrap token to the joining node's key, so that no other node can join with it. The token stays valid for that
    /// node to fetch its certificate. If the token has a node limit instead, the node is counted against that limit.
    /// </summary>
    /// <returns>False when another request claimed the token first.</returns>
    internal async Task<bool> ClaimTokenAsync(JoinPolicyInputs facts, ParsedJoinRequest terms, CancellationToken cancellationToken)
    {
        if (facts.Token is not { } token || Claim(facts, terms, BootstrapTokenSecret.Read(token)) is not { } claim)
            return true;

        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                // Send the resourceVersion that the join policy evaluated, so that a concurrent request gets a conflict.
                ["resourceVersion"] = token.Metadata.ResourceVersion,
                ["annotations"] = claim,
            },
        };
        try
        {
            await client.MergePatchAsync(ResourceTypes.Secrets, token, patch, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>
    /// Creates what a control-plane node's agent needs at its start: its encrypted copy of the cluster's CAs and keys, a ControlPlaneNode
    /// with a revision, and RBAC.
    /// </summary>
    /// <returns>False if the cluster has no revision yet, or a rotation has replaced the keys in <paramref name="signers"/>.</returns>
    internal async Task<bool> PrepareControlPlaneAsync(
        SignerSet signers,
        ParsedJoinRequest terms,
        Secret? token,
        CancellationToken cancellationToken
    )
    {
        var controlPlane = await client.TryGetAsync(ResourceTypes.ControlPlanes, ns: null, ControlPlane.OnlyName, cancellationToken);
        if (controlPlane?.Status?.LatestRevision is not { } latest)
            return false;

        if (!await new SignersSecretStore(client).PutAsync(signers, terms.Node, terms.Sealing!, cancellationToken))
            return false;

        // A new node must not be a canary. Unless the latest revision has passed on a node, the rollout chooses the node's.
        var nodes = await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        var revision = nodes.Any(node => node.Spec.Role == NodeRoles.ControlPlane && node.Status?.LastGoodRevision == latest) ? latest : 0;
        await EnsureNodeAsync(terms, token, revision, mayCreate: true, cancellationToken);
        return true;
    }

    /// <summary>
    /// Changes a worker's ControlPlaneNode to the control-plane role. This happens before the cluster's keys are encrypted for the node, so
    /// that no worker ever holds them. The rollout then assigns a verified revision.
    /// </summary>
    /// <param name="worker">The object as the policy read it. If the promotion was withdrawn since, the write gets a conflict.</param>
    /// <returns>False on a conflict.</returns>
    internal async Task<bool> PromoteAsync(ControlPlaneNode worker, ParsedJoinRequest terms, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["resourceVersion"] = worker.Metadata.ResourceVersion,
                ["labels"] = new JsonObject { [WellKnownNames.WorkerLabel] = null },
                ["annotations"] = new JsonObject
                {
                    [WellKnownNames.IdentityAnnotation] = terms.KeyFingerprint,
                    [WellKnownNames.RoleChangedAnnotation] = "true",
                },
            },
            ["spec"] = new JsonObject { ["role"] = NodeRoles.ControlPlane },
        };
        try
        {
            await client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, ns: null, terms.Node, patch, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e) when (e.IsConflict || e.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>
    /// Creates a worker's ControlPlaneNode, where its agent reports status. The object gets no target revision, because rollouts assign
    /// revisions only to control-plane nodes; a worker numbers its configurations itself.
    /// </summary>
    /// <returns>The stored object, whose uid goes into the worker's certificate; null if deleted and not to be recreated.</returns>
    internal Task<ControlPlaneNode?> PrepareWorkerAsync(
        ParsedJoinRequest terms,
        Secret? token,
        bool mayCreate,
        CancellationToken cancellationToken
    ) => EnsureNodeAsync(terms, token, revision: 0, mayCreate, cancellationToken);

    /// <summary>Returns the annotations that record this node's join on the bootstrap token's Secret; null if none are needed.</summary>
    private static JsonObject? Claim(JoinPolicyInputs facts, ParsedJoinRequest terms, BootstrapTokenMetadata? token) =>
        token switch
        {
            { SingleUse: true } when token.UsedBy != terms.KeyFingerprint => new()
            {
                [WellKnownNames.UsedByAnnotation] = terms.KeyFingerprint,
            },

            // If the token admits a limited number of nodes, count this node now, before its certificate request is approved.
            { Count: not null }
                when !JoinRequestPolicy.IsCounted(facts, terms) && !CsrResponder.Has(facts.Request, CsrResponder.Approved) => new()
            {
                [WellKnownNames.AdmittedAnnotation] = (token.Admitted + 1).ToString(CultureInfo.InvariantCulture),
                [WellKnownNames.LastAdmittedAnnotation] = terms.NameAndKey,
            },
            _ => null,
        };

    /// <summary>Deletes a used control-plane token once the node's agent has sent a heartbeat with its own certificate.</summary>
    /// <returns>False while the node has sent no heartbeat; retry later.</returns>
    internal async Task<bool> RetireTokenAsync(CertificateSigningRequest request, CancellationToken cancellationToken)
    {
        var (terms, _) = JoinRequestParser.Read(request.Spec.Request);
        if (terms is not { Role: NodeRole.ControlPlane } || JoinRequestPolicy.TokenId(request) is not { } id)
            return true;

        var name = BootstrapTokenSecret.Name(id);
        var token = await client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.TokenNamespace, name, cancellationToken);
        if (token is null || BootstrapTokenSecret.Read(token)?.UsedBy != terms.KeyFingerprint)
            return true;

        var node = await client.TryGetAsync(ResourceTypes.ControlPlaneNodes, ns: null, terms.Node, cancellationToken);
        if (node is not null && node.Status?.LastHeartbeat is null)
            return false;

        await client.DeleteAsync(ResourceTypes.Secrets, WellKnownNames.TokenNamespace, name, cancellationToken);
        return true;
    }

    private async Task<ControlPlaneNode?> EnsureNodeAsync(
        ParsedJoinRequest terms,
        Secret? token,
        long revision,
        bool mayCreate,
        CancellationToken cancellationToken
    )
    {
        var node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta
            {
                Name = terms.Node,
                Labels =
                    terms.Role == NodeRole.Worker
                        ? new Dictionary<string, string>(StringComparer.Ordinal) { [WellKnownNames.WorkerLabel] = "" }
                        : null,
                Annotations = new Dictionary<string, string>(StringComparer.Ordinal)
                {
                    [WellKnownNames.IdentityAnnotation] = terms.KeyFingerprint,
                },
            },
            Spec = new ControlPlaneNodeSpec
            {
                TargetRevision = revision,
                Role = terms.Role == NodeRole.Worker ? NodeRoles.Worker : NodeRoles.ControlPlane,
                Ip = terms.Ip,
                Pool = token?.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.PoolAnnotation),
            },
        };
        if (mayCreate)
            await client.TryCreateAsync(ResourceTypes.ControlPlaneNodes, node, cancellationToken);

        if (await client.TryGetAsync(ResourceTypes.ControlPlaneNodes, ns: null, terms.Node, cancellationToken) is not { } stored)
            return null;

        if (stored.Spec.Ip != terms.Ip || WorkerIdentityRule.JoinedKey(stored) != terms.KeyFingerprint)
        {
            var patch = new JsonObject
            {
                ["metadata"] = new JsonObject
                {
                    ["uid"] = stored.Metadata.Uid,
                    ["annotations"] = new JsonObject { [WellKnownNames.IdentityAnnotation] = terms.KeyFingerprint },
                },
                ["spec"] = new JsonObject { ["ip"] = terms.Ip },
            };
            await client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, ns: null, terms.Node, patch, cancellationToken);
        }

        addresses.Add(stored, terms.Ip);
        await ClusterRbac.GrantAgentAsync(client, stored, cancellationToken);
        return stored;
    }
}
