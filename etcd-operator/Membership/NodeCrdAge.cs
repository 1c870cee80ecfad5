using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Tracks the age of the ControlPlaneNode CRD. Deleting the CRD deletes all ControlPlaneNodes, so while the recreated CRD is new, a missing
/// object does not mean that its machine is gone. The operator recreates the CRD first. Each agent then recreates its own node's object,
/// and finally the operator recreates the objects of machines that are off.
/// </summary>
public static class NodeCrdAge
{
    /// <summary>
    /// How long after the CRD's recreation the operator waits before it recreates missing ControlPlaneNodes. Each agent checks twice a
    /// minute and should recreate its node's object first, because only the node's disk records the target revision.
    /// </summary>
    public static readonly TimeSpan AgentsFirst = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The age of the CRD from which a missing ControlPlaneNode counts as deliberately deleted, and not as lost together with the CRD.
    /// </summary>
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
