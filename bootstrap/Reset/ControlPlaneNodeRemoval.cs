using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Cluster.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Reset;

/// <summary>
/// Removes a control-plane node from its cluster in the safe order: first from etcd's member list, confirmed by the members, then from the
/// API. The node's files are touched only after that.
/// </summary>
internal sealed class ControlPlaneNodeRemoval(
    NodePaths paths,
    NodeIdentity identity,
    IKubernetesClient peers,
    IApiServerPortSwitch slots,
    Polling polling,
    TimeProvider time
)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public async Task RunAsync(Action<string> reportProgress, CancellationToken cancellationToken)
    {
        reportProgress("requesting removal of this node's etcd member");
        using var agent = new AgentSocketClient(paths);
        await agent.LeaveAsync(cancellationToken);
        await polling.UntilAsync(
            "this node's etcd member to leave",
            Limit,
            token => MissingAsync(agent, token),
            reportProgress,
            "`cpctl status` shows what the operator waits for. Nothing on this node was changed. Run the same command again to continue.",
            cancellationToken
        );

        // Stop serving port 6443, so that the load balancer drops this node at once: without its etcd member, this API server only fails.
        await slots.RemoveAsync(cancellationToken);
        LeftClusterMarker.Write(paths);
        reportProgress("deleting this node's objects in the API");
        await polling.UntilAsync(
            "the deletion of this node's objects",
            Limit,
            ApiProbe.Tolerant(ForgetAsync),
            reportProgress,
            "Make sure that another control-plane node answers at the cluster's endpoint, then run the same command again.",
            cancellationToken
        );
        if (await new OrphanedPodDeleter(peers, time).DeleteOnAsync(identity.Name, cancellationToken) is { } warning)
            reportProgress(warning);
    }

    /// <summary>Describes why this node has not left etcd yet; null once the remaining members confirm its removal.</summary>
    private async Task<string?> MissingAsync(AgentSocketClient agent, CancellationToken cancellationToken)
    {
        try
        {
            var report = await agent.StatusAsync(cancellationToken);
            if (report.Node.Status?.Phase == "Left")
                return null;
            var members = report.Etcd?.Members;
            return members is { Count: > 0 } && !members.Any(member => member.PeerURLs.Contains(EtcdUrls.Peer(identity.Ip)))
                ? null
                : report.Waiting ?? "waiting for the operator to remove the member";
        }
        catch (CpctlException e)
        {
            return $"{e.What}: {e.Why}";
        }
    }

    private async Task<string?> ForgetAsync(CancellationToken cancellationToken)
    {
        await peers.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, identity.Name, cancellationToken);
        await new SignersSecretStore(peers).RemoveAsync(identity.Name, SignerSet.TryLoad(paths), cancellationToken);
        await peers.DeleteAsync(ResourceTypes.Nodes, null, identity.Name, cancellationToken);
        return null;
    }
}
