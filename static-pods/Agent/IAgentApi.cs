using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Agent.Registries;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Agent;

/// <summary>What an agent reads from the API and writes to it. What was read last stays when the API is down.</summary>
internal interface IAgentApi
{
    /// <summary>This node's object as last seen; null before the first time.</summary>
    ControlPlaneNode? Node { get; }

    /// <summary>The spec that the operator has written for this node, also for a worker; null before the API has said it.</summary>
    ControlPlaneNodeSpec? Assigned => Node?.Spec;

    /// <summary>The API has answered, and knows no object of this node.</summary>
    bool IsForgotten => false;

    /// <summary>The control plane as last seen; null before the first time.</summary>
    ControlPlane? ControlPlane { get; }

    /// <summary>What the node's container runtime is to know of registries; null before the API has said it.</summary>
    NodeRegistries? Registries =>
        ControlPlane is { } cluster && Node is { } node ? new(cluster.Spec.Registries, node.Spec.PoolRegistries) : null;

    /// <summary>Keeps both up to date until cancelled.</summary>
    Task RunAsync(CancellationToken cancellationToken);

    /// <exception cref="Cpctl.Api.Kubernetes.KubernetesApiException">The server refused, or there is no such revision.</exception>
    /// <exception cref="Cpctl.Api.Kubernetes.KubernetesTransportException">No server answered.</exception>
    /// <exception cref="InvalidDataException">The Secret holds no revision, or none that an operator of this cluster made.</exception>
    Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken);

    /// <summary>Merges into this node's object, if it has one; the patch starts at the object: <c>{"status": {…}}</c>.</summary>
    /// <exception cref="Cpctl.Api.Kubernetes.KubernetesApiException">The server refused.</exception>
    /// <exception cref="Cpctl.Api.Kubernetes.KubernetesTransportException">No server answered.</exception>
    Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken);
}
