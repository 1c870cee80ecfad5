using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Removes all etcd members but one, step by step, so that stopping the last one stops all writes. Safe to repeat.</summary>
/// <param name="clientUrl">The client URL of the member that stays.</param>
/// <param name="peerUrl">The peer URL that identifies that member in the member list.</param>
public sealed class EtcdClusterShrinker(EtcdClientPool pool, string clientUrl, string peerUrl)
{
    private readonly ClusterObserver _observer = new(pool);

    /// <returns>The step taken towards a one-member etcd cluster, or why none could be taken.</returns>
    /// <exception cref="EtcdException">The step was rejected or its outcome is unknown; observe the cluster again.</exception>
    public async Task<ShrinkToSingleMemberStep> TakeAsync(CancellationToken cancellationToken)
    {
        var view = await _observer.ObserveAsync([clientUrl], cancellationToken);
        var own = view.FindByPeerUrl(peerUrl)?.Id ?? 0;
        var step = ShrinkToSingleMemberStep.Next(view, own);
        switch (step)
        {
            case ShrinkToSingleMemberStep.TakeLeadership lead:
                await pool.At(lead.From).MoveLeaderAsync(own, cancellationToken);
                break;
            case ShrinkToSingleMemberStep.Remove remove:
                await pool.At(clientUrl).RemoveAsync(remove.MemberId, cancellationToken);
                break;
        }

        return step;
    }
}
