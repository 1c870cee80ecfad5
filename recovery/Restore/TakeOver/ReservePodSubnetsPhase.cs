using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// The phase of a take-over that copies the old cluster's Nodes before the controller manager starts, so that it gives none of their pod
/// subnets to this machine. The nodes' other objects wait for <see cref="TakeOverNodesPhase"/>: the operator would count them as members
/// while they still serve the old cluster.
/// </summary>
internal sealed class ReservePodSubnetsPhase(InstallContext installation, ReplacedCluster old, EtcdClientPool pool) : IPhase
{
    private const string Step = "nodes";

    public string Name => RestorePhaseNames.Subnets;

    private string Own => EtcdUrls.BootstrapClient(installation.Record.NodeIp);

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // If an earlier run has created cpctl's objects, the controller manager may have assigned the subnet already.
        if (installation.Journal.Last(PhaseNames.Objects, step: null) is not null)
            return;

        if (!await new OldEtcdStepRunner(installation, old, pool, Name, Own).RunAsync(Step, CopyAsync, progress, cancellationToken))
            progress.Warn("the old etcd does not answer, so this machine may get an old node's pod subnet (check `cpctl status`)");
    }

    private async Task<bool> CopyAsync(EtcdMemberClient from, CancellationToken cancellationToken)
    {
        string[] folders = [WellKnownEtcdKeys.Nodes, WellKnownEtcdKeys.ControlPlaneNodes, WellKnownEtcdKeys.ControlPlane];
        var values = (await EtcdKeyValues.ReadAsync(from, folders, cancellationToken)).Values;
        var restored = await EtcdKeyValues.ReadAsync(pool.At(Own), [WellKnownEtcdKeys.Nodes], cancellationToken);
        var machine = (installation.Record.NodeName, installation.Record.NodeIp);
        foreach (var write in TakeOverEtcdKeys.NodeWrites(restored.Values.Keys, values, machine))
            await write.ApplyAsync(pool.At(Own), cancellationToken);

        // The API server starts in the next phase, so a Node that a kubelet registers here is newer than this.
        var now = CompactTime.Seconds(installation.Time.GetUtcNow());
        return await ControlPlaneAnnotator.TrySetAsync(pool.At(Own), WellKnownNames.NodesCopiedAnnotation, now, cancellationToken);
    }
}
