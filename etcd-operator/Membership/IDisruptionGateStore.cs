using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>The disruption gate's access to etcd, which stores the gate's state and whose members the gate protects.</summary>
public interface IDisruptionGateStore
{
    /// <summary>Reads the disruption gate's stored state through a quorum; null if there is none.</summary>
    /// <exception cref="IOException">No member answers.</exception>
    Task<EtcdKeyValue?> ReadAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken);

    /// <summary>Replaces the gate's stored state if it was last changed at <paramref name="revision"/>; returns false otherwise.</summary>
    /// <exception cref="IOException">The write was refused, or its outcome is unknown.</exception>
    Task<bool> SwapAsync(byte[] record, long revision, CancellationToken cancellationToken);

    /// <inheritdoc cref="ClusterObserver.ObserveAsync(IReadOnlyCollection{string}, CancellationToken)"/>
    Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken);
}
