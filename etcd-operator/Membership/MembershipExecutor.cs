using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>Executes one membership step. After a failure, the next observation shows whatever took effect.</summary>
internal sealed class MembershipExecutor(EtcdClientPool pool, TimeProvider time)
{
    private readonly ReplicationProbe _proof = new(pool, time);

    /// <exception cref="EtcdException">The step was rejected or its outcome is unknown; observe the cluster again.</exception>
    internal async Task ExecuteAsync(ClusterView view, MembershipStep step, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case MembershipStep.AddLearner add:
                await Leader(view).AddLearnerAsync(add.PeerUrl, cancellationToken);
                break;
            case MembershipStep.UpdatePeerUrl update:
                await Leader(view).UpdatePeerAsync(update.MemberId, update.PeerUrl, cancellationToken);
                break;
            case MembershipStep.Promote promote:
                await Leader(view).PromoteAsync(promote.MemberId, cancellationToken);
                break;
            case MembershipStep.RemoveStaleLearner stale:
                await Leader(view).RemoveAsync(stale.MemberId, cancellationToken);
                break;
            case MembershipStep.MoveLeader move:
                await At(view.Find(move.From)!).MoveLeaderAsync(move.To, cancellationToken);
                break;
            case MembershipStep.RemoveVoter remove:
                await _proof.RunAsync(view, remove.MemberId, cancellationToken);
                await Remover(view, view.Find(remove.MemberId)!).RemoveAsync(remove.MemberId, cancellationToken);
                break;
            case MembershipStep.EnableDowngrade downgrade:
                await Leader(view).EnableDowngradeAsync(downgrade.To, cancellationToken);
                break;
            case MembershipStep.CancelDowngrade:
                await Leader(view).CancelDowngradeAsync(cancellationToken);
                break;
            case MembershipStep.Wait or MembershipStep.Nothing:
                break;
            default:
                throw new ArgumentException($"unknown step {step}", nameof(step));
        }
    }

    /// <summary>
    /// Picks the etcd member to which a voter's removal is sent. etcd refuses a removal until its members have been connected for five
    /// seconds, which would delay a first install. The temporary bootstrap member skips that check, so it removes itself.
    /// </summary>
    private EtcdMemberClient Remover(ClusterView view, ObservedMember leaving) =>
        leaving.IsHealthy && MemberRemovalPlanner.IsBootstrap(leaving) ? At(leaving) : Leader(view);

    private EtcdMemberClient At(ObservedMember member) => pool.At(member.Info.ClientUrl!);

    /// <summary>
    /// The client of etcd's leader; steps are only decided when a leader is known. Followers would forward most requests, but before 3.5.28
    /// not a promotion when authentication is enabled.
    /// </summary>
    private EtcdMemberClient Leader(ClusterView view) =>
        At(view.Leader ?? throw new InvalidOperationException("a step was decided without a leader"));
}
