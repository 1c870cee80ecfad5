using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>Waits while the agent applies the node's revision: its etcd member joins and gets its vote, its components start.</summary>
internal sealed class RevisionPhase(Joining joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    public string Name => JoinPhaseNames.Revision;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // A worker's revision is its kubelet and agent, which run already.
        if (joining.IsWorker)
            return;
        await joining
            .Wait(ComponentNames.Agent)
            .UntilAsync(
                "the agent to apply the node's revision",
                Limit,
                token => MissingAsync(token),
                progress.Report,
                "Check `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
    }

    private async Task<string?> MissingAsync(CancellationToken cancellationToken)
    {
        try
        {
            var missing = RevisionProgress.Missing(
                await joining.Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, joining.Input.Node.Name, cancellationToken)
            );
            return missing is null ? null : missing + await MembershipAsync(cancellationToken);
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
        {
            return e.Message;
        }
    }

    /// <summary>
    /// Fetches what the operator's pending etcd membership change is waiting for. Only the other nodes can see that this node is
    /// unreachable, for example behind its firewall.
    /// </summary>
    private async Task<string> MembershipAsync(CancellationToken cancellationToken) =>
        await joining.Api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
            is { Status.Etcd.Pending: { } pending }
            ? $"; etcd waits: {pending}"
            : "";
}
