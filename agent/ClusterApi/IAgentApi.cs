using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Agent.ClusterApi;

/// <summary>The agent's access to the API. The last observed objects remain available while the API is down.</summary>
internal interface IAgentApi
{
    /// <summary>This node's last observed object; null until one has been read.</summary>
    ControlPlaneNode? Node { get; }

    /// <summary>The spec that the operator has written for this node, also for a worker; null until it has been read.</summary>
    ControlPlaneNodeSpec? Assigned => Node?.Spec;

    /// <summary>
    /// Whether it is this worker's turn in a rollout. It then reports its status more often, because the responses carry its new settings.
    /// </summary>
    bool HasTurn => false;

    /// <summary>Reads <see cref="Assigned"/> from the API, not from a cache; null if the node has no object.</summary>
    /// <exception cref="KubernetesApiException">The server refused.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    Task<ControlPlaneNodeSpec?> ReadAssignedAsync(CancellationToken cancellationToken);

    /// <summary>Whether the API has answered and has no object for this node.</summary>
    bool IsForgotten => false;

    /// <summary>The last observed ControlPlane; null until one has been read.</summary>
    ControlPlane? ControlPlane { get; }

    /// <summary>The registry settings for the node's container runtime; null until read, and while the spec is not accepted.</summary>
    NodeRegistries? Registries =>
        ControlPlane is { } cluster && !WaveHold.HoldsAgents(cluster) && Node is { } node
            ? new(cluster.Spec.Registries, node.Spec.PoolRegistries)
            : null;

    /// <summary>Keeps the node and the ControlPlane up to date until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <exception cref="KubernetesApiException">The server refused, or there is no such revision.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    /// <exception cref="InvalidDataException">The Secret holds no revision, or one that no operator of this cluster created.</exception>
    Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken);

    /// <summary>Merges into this node's object, if it has one; the patch starts at the object: <c>{"status": {…}}</c>.</summary>
    /// <exception cref="KubernetesApiException">The server refused.</exception>
    /// <exception cref="KubernetesTransportException">No server answered.</exception>
    Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken);
}
