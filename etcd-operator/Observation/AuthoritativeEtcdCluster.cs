namespace Cpctl.Etcd.Observation;

/// <summary>
/// Selects the authoritative etcd cluster when members of several answer at a control plane's addresses. After a recovery or a restore, old
/// nodes may boot with their old etcd and regain a quorum. The cluster with the highest epoch (a counter that each restore or recovery
/// increases) is chosen, and the nodes of the others must switch to it. Pure.
/// </summary>
/// <param name="ClusterId">The chosen cluster; null while none can be chosen.</param>
/// <param name="Epoch">The chosen cluster's epoch.</param>
/// <param name="Endpoints">The endpoints of the chosen cluster's members, and those that did not answer.</param>
public sealed record AuthoritativeEtcdCluster(ulong? ClusterId, long Epoch, IReadOnlyList<string> Endpoints)
{
    /// <summary>
    /// The epoch (a counter that each restore or recovery increases) of a cluster that was never restored or recovered. During installation
    /// it is not yet stored in etcd.
    /// </summary>
    private const long FirstEpoch = 1;

    /// <param name="answers">The answers of all endpoints.</param>
    /// <param name="own">The caller's cluster; null when it belongs to none.</param>
    /// <param name="epoch">The epoch of the caller's cluster, or the highest epoch that the caller knows.</param>
    internal static AuthoritativeEtcdCluster Of(IReadOnlyCollection<EndpointClusterEpoch> answers, ulong? own, long epoch)
    {
        // Skip etcd clusters without a quorum: their epoch (count of restores and recoveries) can't be read to see which is newest.
        EndpointClusterEpoch? other = answers
            .Where(answer => answer.ClusterId != own && answer.Epoch is not null)
            .OrderByDescending(answer => answer.Epoch)
            .Cast<EndpointClusterEpoch?>()
            .FirstOrDefault();
        var isOther = other is { Epoch: { } told } && (own is null ? told >= epoch : told > epoch);
        var chosen = isOther ? other!.Value.ClusterId : own;

        // If the caller knows that a restore or recovery has happened but no cluster was chosen, drop every endpoint that answered. They
        // may lead to the old cluster, whose data would then be labelled with the new epoch and pass as current.
        var isAwaited = chosen is null && epoch > FirstEpoch;
        return new AuthoritativeEtcdCluster(
            chosen,
            isOther ? other!.Value.Epoch!.Value : epoch,
            [
                .. answers
                    .Where(answer => answer.ClusterId is null || (chosen is null ? !isAwaited : answer.ClusterId == chosen))
                    .Select(answer => answer.Endpoint),
            ]
        );
    }

    /// <summary>
    /// Checks that a later observation at <see cref="Endpoints"/> still shows the chosen etcd cluster: a node that did not answer during
    /// the choice may since have booted with its old etcd.
    /// </summary>
    /// <returns>The view, or an unknown view when it belongs to another cluster.</returns>
    public ClusterView Of(ClusterView view) =>
        view.Members.Count == 0 || (ClusterId is { } chosen ? view.ClusterId == chosen : Epoch <= FirstEpoch)
            ? view
            : ClusterView.Unknown(ClusterId is null ? $"no cluster of epoch {Epoch} answers" : "a cluster of another epoch answers");
}
