using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;

namespace Cpctl.Agent.Etcd;

/// <summary>This node's etcd member: its files, its membership, and its view of the cluster.</summary>
internal interface INodeEtcdMember
{
    /// <summary>Reads the local etcd member's files and queries all members. An unreachable member causes no exception.</summary>
    /// <param name="pods">The node's pods. The exit code of etcd's container tells why etcd did not start.</param>
    /// <param name="hints">Endpoints and cluster state from the API and the state file, in addition to those in the member's files.</param>
    Task<ObservedEtcdMember> ObserveAsync(IReadOnlyList<RuntimePod> pods, EtcdObserverInputs hints, CancellationToken cancellationToken);

    /// <summary>The cluster as last observed, for reports; null when no member answered.</summary>
    EtcdClusterStatus? Cluster { get; }

    /// <summary>The status of this node's member; null on a node that never has one.</summary>
    EtcdNodeStatus? Node { get; }

    /// <summary>The members' client URLs from the last observation; empty when no quorum answered.</summary>
    IReadOnlyList<string> Endpoints { get; }

    /// <summary>
    /// Writes membership.json, which records this node's etcd member and cluster ids. The ids come from the data directory, or else from
    /// the member that was last observed at this node's peer URL.
    /// </summary>
    /// <exception cref="InvalidOperationException">There is no such member.</exception>
    void WriteIdentity();

    void MarkStarted();

    /// <summary>Records in membership.json whether etcd starts without comparing its data with its peers'.</summary>
    void SkipContentCheck(bool skip);

    /// <summary>Records in membership.json a temporarily raised database quota for etcd's next start; 0 for none.</summary>
    void SetRoom(long bytes);

    /// <summary>Archives etcd's data, and membership.json too if <paramref name="identity"/> is true.</summary>
    void Archive(bool identity);

    /// <exception cref="EtcdException">The etcd leader refused or did not answer.</exception>
    Task MoveLeadershipAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="EtcdGracefulStop.StopAsync"/>
    Task DrainAsync(string containerId, CancellationToken cancellationToken);
}
