using Cpctl.Agent.Failover;

namespace Cpctl.Agent.Worker;

/// <summary>The etcd failover of a worker, which does nothing because a worker has no etcd.</summary>
internal sealed class NoFailover : IEtcdFailover
{
    public Task<EtcdFailoverState> StateAsync(CancellationToken cancellationToken) => Task.FromResult(EtcdFailoverState.Closed);

    public Task OpenAsync(IReadOnlyList<string> backends, CancellationToken cancellationToken) =>
        throw new InvalidOperationException("a worker's revision has no API server");

    public Task CloseAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
