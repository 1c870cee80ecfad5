using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Tracks the age of the ControlPlaneNode CRD, whose deletion deletes all its objects. The operator then recreates the CRD, each agent its
/// node's object, and the operator the objects of machines that are off. Until then a missing object does not mean that its machine is
/// gone.
/// </summary>
public static class NodeDefinition
{
    /// <summary>
    /// The CRD age at which the operator recreates missing objects. Agents go first (they check twice a minute), because only a node's disk
    /// records its target revision.
    /// </summary>
    public static readonly TimeSpan AgentsFirst = TimeSpan.FromMinutes(1);

    /// <summary>The CRD age after which a missing object counts as deliberately deleted.</summary>
    public static readonly TimeSpan Complete = TimeSpan.FromMinutes(5);

    /// <summary>The age of the CRD; zero when it does not exist or the API server's clock is ahead.</summary>
    /// <exception cref="KubernetesApiException">The API server rejected the request.</exception>
    /// <exception cref="KubernetesTransportException">No API server answers.</exception>
    public static async Task<TimeSpan> AgeAsync(IKubernetesClient client, TimeProvider time, CancellationToken cancellationToken) =>
        await client.DefinedAtAsync(ResourceTypes.ControlPlaneNodes, cancellationToken) is { } made
        && time.GetUtcNow() - made is { Ticks: > 0 } age
            ? age
            : TimeSpan.Zero;
}
