using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Phases;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Waits until the joining node's agent has started the control-plane static pods, and the node's etcd member has become a voter.
/// </summary>
internal sealed class WaitForControlPlanePodsPhase(JoinContext joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    /// <summary>How often etcd's membership is polled. It is only shown as progress, and requires reading the large ControlPlane.</summary>
    private static readonly TimeSpan MembershipInterval = TimeSpan.FromSeconds(10);

    private (string Text, long At)? _membership;

    public string Name => JoinPhaseNames.Revision;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // A worker has nothing to wait for: it runs only the kubelet and the agent, and both have already started.
        if (joining.IsWorker)
            return;
        // Watch instead of polling: the API server is busy with this node's start, and with any other that joins.
        var own = InformerOptions.Named(joining.Input.Node.Name);
        var nodes = new Informer<ControlPlaneNode>(joining.Api, ResourceTypes.ControlPlaneNodes, own, joining.Time, NullLogger.Instance);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watching = nodes.RunAsync(ended.Token);
        try
        {
            await joining
                .Wait(ComponentNames.Agent)
                .UntilAsync(
                    "the agent to apply the node's revision",
                    Limit,
                    ApiProbe.Tolerant(token => MissingAsync(nodes.IsFailing ? null : nodes.Get(null, joining.Input.Node.Name), token)),
                    progress.Report,
                    "Check `cpctl status`, then run the same command again to continue.",
                    cancellationToken
                );
        }
        finally
        {
            await ended.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string?> MissingAsync(ControlPlaneNode? watched, CancellationToken cancellationToken)
    {
        if (joining.IsDemoted)
            return null;

        var missing = FirstRevisionProgressDescriber.Missing(
            watched ?? await joining.Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, joining.Input.Node.Name, cancellationToken)
        );
        if (missing is null)
            return null;
        if (_membership is not { } known || joining.Time.GetElapsedTime(known.At) >= MembershipInterval)
            _membership = known = (await MembershipAsync(cancellationToken), joining.Time.GetTimestamp());
        return missing + known.Text;
    }

    /// <summary>
    /// Fetches, for a progress message, the reason why an etcd membership change is pending; empty if none is. The reason comes from the
    /// operator, because only other nodes can see that this node is unreachable, for example behind its firewall.
    /// </summary>
    private async Task<string> MembershipAsync(CancellationToken cancellationToken) =>
        await joining.Api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
            is { Status.Etcd.Pending: { } pending }
            ? $"; etcd waits: {pending}"
            : "";
}
