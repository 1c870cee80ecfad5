using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Roles;

/// <summary>
/// Demotes this node to a worker. It starts when the API lists the node as a worker, an etcd quorum no longer lists it, and the main loop
/// has stopped its components. A machine that was replaced while it was off does the same when it boots.
/// </summary>
/// <param name="observation">The main loop's last observation.</param>
internal sealed class NodeDemoter(
    NodePaths paths,
    NodeIdentity node,
    IAgentApi api,
    ControlPlaneDependencies parts,
    ICri cri,
    Func<NodeObservation?> observation,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly NodeRoleSwitcher _switch = new(paths, time);

    /// <summary>Returns when a demotion is committed. The caller must then stop the node's agent and finish the change.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("demotion", time) { Limit = StepTimeouts.Slow }.RunAsync(RoundAsync, cancellationToken);

    private async Task<TimeSpan> RoundAsync(CancellationToken cancellationToken)
    {
        if (
            api.Node is not { Spec: { Role: NodeRoles.Worker, Leave: not true }, Metadata.Uid: { } uid } own
            || api.ControlPlane is not { Status.LatestRevision: not null } cluster
            || observation() is not { } observed
            || !NodeLeaveSteps.HasStopped(observed)
        )
        {
            return Interval;
        }

        if (own.Spec.Ip != node.Ip)
        {
            TrackedWorkAttempt.Fail(
                $"worker {node.Name} has address {own.Spec.Ip}, not {node.Ip}",
                "Run `cpctl reset` here, and join again."
            );
            return Interval;
        }

        // Clean up before the role changes: only a control-plane agent's pod mounts etcd's data and may change nftables.
        parts.Etcd.Archive(identity: true);
        await parts.Slots.RemoveAsync(cancellationToken);

        var worker = (NodeIdentity.TryLoad(paths) ?? node) with { Role = NodeRole.Worker };
        var spec = WorkerSettings.First(EffectiveSpec.Proven(cluster).WithEndpointInUse());
        var image = cluster.Status?.CpctlImage ?? spec.Images.Cpctl ?? observed.Target.Pod(ComponentNames.Agent)!.Images[0];
        var facts = new ClusterRenderInputs(worker.ClusterId, worker.Endpoint, image);
        var content = RevisionRenderer.RenderWorker(spec, facts, PoolKubelet.Read(own.Spec.PoolKubelet));
        _switch.Begin();
        DemotedNodeCredentialCleaner.Issue(
            new LocalSignerSetCache(paths).Required(),
            PkiSettings.From(spec, worker.Endpoint),
            worker,
            uid,
            _switch.Staging,
            time
        );
        await _switch.CommitAsync(worker, Revision.After(null, content, observed.Target.Number), cri, cancellationToken);
        return PeriodicLoop.End;
    }
}
