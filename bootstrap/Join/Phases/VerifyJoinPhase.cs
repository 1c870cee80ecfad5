using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Waits until the node is registered. On a control-plane node it also waits until its etcd member is a healthy voter and, unless the node
/// is being adopted, until the cluster's status includes it.
/// </summary>
internal sealed class VerifyJoinPhase(JoinContext joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => JoinPhaseNames.Done;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await joining
            .Wait(ComponentNames.Agent)
            .UntilAsync(
                "the cluster to include this node",
                Limit,
                ApiProbe.Tolerant(MissingAsync),
                progress.Report,
                "Check `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
        var (api, name, time) = (joining.Api, joining.Input.Node.Name, joining.Time);
        if (!joining.IsWorker && !joining.Input.IsAdoption)
            await NewNodeStatusWaiter.WaitAsync(api, name, joining.Polling, time, progress, cancellationToken, () => joining.IsDemoted);
        if (joining.IsDemoted)
            progress.Warn("this node was demoted during its join, as is a node beyond spec.controlPlane.replicas");
    }

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        if (joining.IsDemoted)
            return null;

        var name = joining.Input.Node.Name;
        if (await joining.Api.TryGetAsync(ResourceTypes.Nodes, null, name, cancellationToken) is null)
            return "the kubelet has not registered the node yet";
        if (joining.IsWorker)
            return null;
        var controlPlane = await joining.Api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var member = controlPlane?.Status?.Etcd?.Members.FirstOrDefault(candidate => candidate.Name == name);
        return member switch
        {
            null when controlPlane?.Spec.ControlPlane is { } size && controlPlane.Status?.Etcd?.Members.Count >= size.Replicas =>
                $"it has no etcd member: spec.controlPlane.replicas is {size.Replicas}, and a further node becomes a spare",
            null => "its etcd member is not in the list yet",
            { IsLearner: true } => "its etcd member is still a learner",
            { Healthy: false } => "its etcd member is not healthy yet",
            _ => null,
        };
    }
}
