using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Agent.ClusterApi;

/// <summary>The agent's access to the API. The last observed objects remain available while the API is down.</summary>
internal interface IAgentApi
{
    /// <summary>This node's ControlPlaneNode as last observed; null until it has been read.</summary>
    ControlPlaneNode? Node { get; }

    /// <summary>The spec that the operator has written for this node, also for a worker; null until it has been read.</summary>
    ControlPlaneNodeSpec? Assigned => Node?.Spec;

    /// <summary>
    /// Whether a rollout is changing this worker's settings now. The worker then reports its status more often, because it receives new
    /// settings in the responses to those reports.
    /// </summary>
    bool HasTurn => false;

    /// <summary>Reads <see cref="Assigned"/> from the API, not from a cache; null if the node has no object.</summary>
    /// <exception cref="KubernetesApiException">The server refused.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    Task<ControlPlaneNodeSpec?> ReadAssignedAsync(CancellationToken cancellationToken);

    /// <summary>Whether the API has confirmed that no ControlPlaneNode exists for this node.</summary>
    bool IsForgotten => false;

    /// <summary>The last observed ControlPlane; null until one has been read.</summary>
    ControlPlane? ControlPlane { get; }

    /// <summary>The container runtime's registry settings; null until read, and while the spec is invalid or awaits validation.</summary>
    NodeImageRegistries? Registries =>
        ControlPlane is { } cluster && !BatchRolloutHold.HoldsAgents(cluster) && Node is { } node
            ? new(cluster.Spec.Registries, node.Spec.PoolRegistries)
            : null;

    /// <summary>Keeps the cached ControlPlaneNode and ControlPlane up to date until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <exception cref="KubernetesApiException">The server refused, or there is no such revision.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    /// <exception cref="InvalidDataException">The Secret holds no revision, or one that no operator of this cluster created.</exception>
    Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken);

    /// <summary>
    /// Applies a merge patch to the status of this node's ControlPlaneNode, if that exists. The patch has the form <c>{"status": {…}}</c>.
    /// </summary>
    /// <exception cref="KubernetesApiException">The server refused.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken);
}
