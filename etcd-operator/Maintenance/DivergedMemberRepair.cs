using Cpctl.Etcd.Client;
using Cpctl.Etcd.Consistency;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

/// <summary>
/// Repairs members whose content differs, one repeatable step at a time. Writes no keys, because the CORRUPT alarm blocks writes.
/// </summary>
public sealed class DivergedMemberRepair(EtcdClientPool pool)
{
    private readonly MemberDataHashCollector _hasher = new(pool);

    /// <summary>Compares the etcd members' data hashes and returns the next repair step, without executing it.</summary>
    /// <param name="view">A view of all members, just taken.</param>
    /// <param name="given">The name or id of the member that the user declared wrong; null for none.</param>
    /// <exception cref="EtcdException">A member did not answer.</exception>
    public async Task<MemberRepairStep> DecideAsync(ClusterView view, string? given, CancellationToken cancellationToken) =>
        MemberRepairPlanner.Next(view, await _hasher.CompareAsync(view, cancellationToken), given);

    /// <summary>Executes the step that was decided from <paramref name="view"/>. Steps that change nothing are ignored.</summary>
    /// <exception cref="EtcdException">The step was rejected or its outcome is unknown; decide again.</exception>
    public async Task DoAsync(ClusterView view, MemberRepairStep step, CancellationToken cancellationToken)
    {
        var leader = pool.At(view.Leader!.Info.ClientUrl!);
        switch (step)
        {
            case MemberRepairStep.MoveLeader move:
                await leader.MoveLeaderAsync(move.To, cancellationToken);
                break;
            case MemberRepairStep.Remove remove:
                await leader.RemoveAsync(remove.MemberId, cancellationToken);
                break;
            case MemberRepairStep.Disarm disarm:
                await leader.DisarmAsync(disarm.Alarm, cancellationToken);
                break;
        }
    }
}
