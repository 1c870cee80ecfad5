using Cpctl.Agent.Planning;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Links;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Finds other programs that listen on a component's port, and could answer its probes. The agent can't see the host's processes, so it
/// treats a socket as foreign if it is open while the component has no container, and remembers it until it is closed.
/// </summary>
internal sealed class PortConflictDetector(NodePaths paths, PodObserver pods, FailureTracker failures)
{
    private const string Activity = "starting a component";

    private readonly HashSet<ListeningSocket> _foreign = [];

    /// <summary>Adds to the observation the components' ports on which other programs listen.</summary>
    public async Task<NodeObservation> ObserveAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        // Skip the scan while every container runs: it would find nothing new, and is slow on a busy node.
        if (_foreign.Count > 0 || node.Target.Pods.Any(pod => PodPortConflictRules.Of(node, pod) is not null && !node.IsAlive(pod.PodName)))
            await FindAsync(node, cancellationToken);

        node = node with { TakenPorts = [.. _foreign.Select(socket => socket.Port)] };

        // Report the port conflict here, because the cluster's status omits the components of a node that is applying a revision.
        if (!node.IsCommitted && node.Target.Pods.FirstOrDefault(pod => PodPortConflictRules.Problem(node, pod) is not null) is { } blocked)
            failures.Failed(Activity, $"{blocked.Component} can't listen: {PodPortConflictRules.Problem(node, blocked)}");
        else
            failures.Succeeded(Activity);
        return node;
    }

    private async Task FindAsync(NodeObservation node, CancellationToken cancellationToken)
    {
        var open = TcpListeners.Read(paths.At("proc"));
        var suspects = open.Except(_foreign)
            .Where(socket => PodPortConflictRules.IsForeign(node, socket.Port, socket.ServesLoopback))
            .ToList();
        if (suspects.Count > 0)
        {
            // List the containers again, as one may have started or ended. A socket is a conflict only if it is foreign in both listings.
            var later = node with { Pods = await pods.ObserveAsync(cancellationToken) };
            _foreign.UnionWith(suspects.Where(socket => PodPortConflictRules.IsForeign(later, socket.Port, socket.ServesLoopback)));
            open = TcpListeners.Read(paths.At("proc"));
        }

        _foreign.IntersectWith(open);
    }
}
