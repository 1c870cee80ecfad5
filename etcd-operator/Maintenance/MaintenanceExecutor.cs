using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Maintenance;

public sealed class MaintenanceExecutor(EtcdClientPool pool)
{
    /// <exception cref="EtcdException">The step was rejected or its outcome is unknown; observe the cluster again.</exception>
    public async Task ExecuteAsync(ClusterView view, MaintenanceStep step, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case MaintenanceStep.Defragment defragment:
                await At(view, defragment.MemberId).DefragmentAsync(cancellationToken);
                break;
            case MaintenanceStep.MoveLeader move:
                await At(view, move.From).MoveLeaderAsync(move.To, cancellationToken);
                break;
            case MaintenanceStep.Compact compact:
                await At(view, view.Leader!.Id).CompactAsync(compact.Revision, cancellationToken);
                break;
            case MaintenanceStep.EndRoom end:
                foreach (var request in end.Requests)
                    await At(view, view.Leader!.Id).DeleteRoleAsync(request.RoleName, cancellationToken);
                break;
            case MaintenanceStep.Disarm disarm:
                await At(view, view.Leader!.Id).DisarmAsync(disarm.Alarm, cancellationToken);
                break;
        }
    }

    private EtcdMemberClient At(ClusterView view, ulong member) => pool.At(view.Find(member)!.Info.ClientUrl!);
}
