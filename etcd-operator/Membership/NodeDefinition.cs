using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Whoever deletes the definition of ControlPlaneNodes deletes all of them. The operator makes the definition again, each agent the object
/// of its node, and the operator those of machines that are off. Until then a missing object does not mean that its machine is gone.
/// </summary>
public static class NodeDefinition
{
    /// <summary>
    /// From then on the operator makes what is missing. An agent looks twice a minute, and only its disk knows which revision the node was
    /// told to run.
    /// </summary>
    public static readonly TimeSpan AgentsFirst = TimeSpan.FromMinutes(1);

    /// <summary>From then on a missing object is one that somebody deleted by itself.</summary>
    public static readonly TimeSpan Complete = TimeSpan.FromMinutes(5);

    /// <summary>How long ago it was made; zero while there is none, and when the API server's clock is ahead.</summary>
    /// <exception cref="KubernetesApiException">The API server refused to tell.</exception>
    /// <exception cref="KubernetesTransportException">No API server answers.</exception>
    public static async Task<TimeSpan> AgeAsync(IKubernetesClient client, TimeProvider time, CancellationToken cancellationToken) =>
        await client.DefinedAtAsync(ResourceTypes.ControlPlaneNodes, cancellationToken) is { } made
        && time.GetUtcNow() - made is { Ticks: > 0 } age
            ? age
            : TimeSpan.Zero;
}
