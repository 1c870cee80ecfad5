using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The phase of a recovery that stops etcd, the API server and the scheduler, and the operator and agent, which would restart them.
/// </summary>
internal sealed class StopStaticPodsPhase(RecoveryContext recovery) : IPhase
{
    public string Name => RecoverPhaseNames.Stop;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (recovery.Files.IsRebuilt)
            return;
        await new ComponentStopper(recovery).RunAsync(StoppedManifests.Order, progress, cancellationToken);

        // Request a kubelet restart, which resets the back-off of the pods that have been crash-looping without etcd.
        KubeletRestartRequester.Request(recovery.Paths);
    }
}
