using Cpctl.Agent.Etcd;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Worker;

/// <summary>The etcd access of a worker, which has no member and knows of none.</summary>
internal sealed class NoEtcd : INodeEtcd
{
    public EtcdClusterStatus? Cluster => null;

    public EtcdNodeStatus? Node => null;

    public IReadOnlyList<string> Endpoints => [];

    public Task<EtcdFacts> ObserveAsync(IReadOnlyList<PodRun> pods, EtcdHints hints, CancellationToken cancellationToken) =>
        Task.FromResult(new EtcdFacts());

    public void WriteIdentity() => throw Never();

    public void MarkStarted() => throw Never();

    public void SkipContentCheck(bool skip) => throw Never();

    public void Archive(bool identity) => throw Never();

    public Task MoveLeadershipAsync(CancellationToken cancellationToken) => throw Never();

    public Task DrainAsync(string containerId, CancellationToken cancellationToken) => throw Never();

    private static InvalidOperationException Never() => new("a worker's revision has no etcd");
}
