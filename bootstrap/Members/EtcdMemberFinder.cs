using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Members;

/// <summary>
/// Finds the etcd members from a node, even if its own member is down or was removed. Tries the addresses in the node's state files first,
/// then those from its database and the API. If several clusters answer, the one with the highest epoch (count of bootstraps, restores and
/// recoveries) wins.
/// </summary>
internal sealed class EtcdMemberFinder(NodePaths paths, NodeIdentity node, EtcdClientPool pool, TimeProvider time)
{
    private readonly ClusterEpochProbe _epochProbe = new(pool, time);
    private readonly ClusterObserver _observer = new(pool);

    /// <exception cref="IOException">The client certificate can't be read.</exception>
    /// <exception cref="InvalidDataException">The client certificate or membership.json is malformed.</exception>
    public async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        var near = KnownEtcdAddresses.Of(paths, node);
        var view = await ObserveAsync(near, cancellationToken);
        if (view.IsLinearizable)
            return view;
        var all = KnownEtcdAddresses.Usable([.. near, .. await FartherAsync(cancellationToken)]);
        return all.Count == near.Count ? view : await ObserveAsync(all, cancellationToken);
    }

    /// <summary>
    /// Collects etcd member addresses from the two slow sources: this node's etcd database file, and the API at the cluster's endpoint.
    /// </summary>
    private async Task<IEnumerable<string>> FartherAsync(CancellationToken cancellationToken)
    {
        var published = new EtcdMemberLookupViaApi(paths, node, time).TryFetchEtcdUrlsAsync(cancellationToken);
        var stored = await EtcdMembersOnDisk.TryReadAsync(paths, cancellationToken);
        return [.. stored?.ClientUrls ?? [], .. await published ?? []];
    }

    private async Task<ClusterView> ObserveAsync(IReadOnlyList<string> endpoints, CancellationToken cancellationToken)
    {
        var identity = MemberIdentity.TryLoad(paths.MembershipFile);
        ulong? own = MemberId.TryParse(identity?.ClusterId, out var id) ? id : null;
        var choice = await _epochProbe.ProbeAsync(endpoints, own, identity?.Epoch ?? 1, cancellationToken);
        return choice.Of(await _observer.ObserveAsync(choice.Endpoints, cancellationToken));
    }
}
