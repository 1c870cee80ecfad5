using Cpctl.Adoption.Access;
using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Adoption.Nodes;

/// <summary>Restarts this node's etcd member for an adoption or a return to kubeadm. Finds the member by peer URL, not by name.</summary>
internal sealed class LocalEtcdMemberRestarter(NodeTaskContext work, ClusterAdminAccess cluster)
{
    /// <summary>The name of the etcd pod whose manifest the node has; null if it has none.</summary>
    private string? Pod =>
        StaticPodManifestDirectory
            .Files(work.Paths)
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .FirstOrDefault(name => ManifestFile.ComponentOf(name) == ComponentNames.Etcd);

    /// <summary>
    /// How long a stopping etcd waits for the watches on one listener. etcd closes its listeners one by one in random order, and tells a
    /// listener's clients to disconnect only when that listener closes. Killing etcd earlier fails those clients' requests.
    /// </summary>
    private TimeSpan ListenerTimeout => TimeSpan.FromSeconds(5) + (GoDuration.Parse(work.Task.Spec.Etcd.ElectionTimeout) * 2);

    public async Task<bool> IsHealthyAsync(CancellationToken cancellationToken) =>
        Own(await cluster.ObserveAsync(cancellationToken)) is { IsHealthy: true };

    /// <summary>Prepares to stop the member: waits until the quorum can spare it, and moves etcd leadership away.</summary>
    /// <returns>The client URL of a member that stays; null if there is none.</returns>
    public async Task<string?> LeaveAsync(CancellationToken cancellationToken)
    {
        var view = ClusterView.Unknown("");
        await work.WaitAsync(
            "etcd to spare this node's member",
            [],
            async token =>
                Own(view = await cluster.ObserveAsync(token)) is { IsHealthy: true } own
                && QuorumRules.MayRestart(view, own.Id, work.Task.Spec.Rollout.AllowOutage) is { IsAllowed: false } refusal
                    ? refusal.Reason
                    : null,
            cancellationToken
        );
        if (Own(view) is not { } member || view.SuccessorOf(member.Id) is not { } successor)
            return null;

        if (view.Leader?.Id == member.Id)
            await cluster.Etcd.At(member.Info.ClientUrl!).MoveLeaderAsync(successor.Id, cancellationToken);
        return successor.Info.ClientUrl;
    }

    /// <summary>Stops etcd's service once cpctl's pod runs beside it. The pod's launcher waits for the ports and the database.</summary>
    public async Task TakeFromAsync(EtcdServiceUnit service, CancellationToken cancellationToken)
    {
        var pods = new StaticPodStateDescriber(work.Cri, work.Paths, work.Node.Name);
        await work.WaitAsync(
            "cpctl's etcd pod",
            [ComponentNames.Etcd, ComponentNames.Agent],
            async token =>
                Pod is not { } pod ? "the agent has not written etcd's manifest yet"
                : await pods.IsRunningAsync(pod, token) ? null
                : await pods.DescribeAsync(pod, token),
            cancellationToken
        );
        var hasOthers = await service.IsActiveAsync(cancellationToken) && await LeaveAsync(cancellationToken) is not null;
        work.Report($"stopping {service.Name}");

        // Kill a sole member fast, as requests stall meanwhile. Otherwise wait until its listener closes and remote API servers move.
        var stopping = service.StopAsync(hasOthers ? (int)ListenerTimeout.TotalSeconds + 3 : 1, cancellationToken);
        while (
            !stopping.IsCompleted
            && await work.Services.Host.ReachAsync(work.Node.Ip, ComponentPorts.EtcdClients, cancellationToken) == TcpConnectResult.Answers
        )
        {
            await Task.Delay(TimeSpan.FromMilliseconds(250), work.Time, cancellationToken);
        }

        if (await Task.WhenAny(stopping, Task.Delay(TimeSpan.FromSeconds(2), work.Time, cancellationToken)) != stopping)
            await service.KillAsync(cancellationToken);
        await stopping;
    }

    /// <summary>Stops cpctl's etcd slowly enough for other nodes' API servers to switch from this member to another.</summary>
    /// <param name="remove">Removes the pod, after which the kubelet grants only the short grace period.</param>
    public async Task DrainAsync(Func<Task> remove, CancellationToken cancellationToken)
    {
        var wait = ListenerTimeout + TimeSpan.FromSeconds(1);
        var stopping = Pod is { } pod ? work.StopAsync([pod], wait * 2, cancellationToken) : Task.CompletedTask;
        await Task.WhenAny(stopping, Task.Delay(wait, work.Time, cancellationToken));
        await remove();
        await stopping;
    }

    private ObservedMember? Own(ClusterView view) => view.FindByPeerUrl(EtcdUrls.Peer(work.Node.Ip));
}
