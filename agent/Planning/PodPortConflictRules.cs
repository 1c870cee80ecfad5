using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Detects that another program holds a component's port, and would answer the agent's health probes in its place. etcd's ports need no
/// such check, because its probe verifies the member id over mutual TLS. Does no I/O.
/// </summary>
internal static class PodPortConflictRules
{
    private static readonly Dictionary<string, int> Fixed = new(StringComparer.Ordinal)
    {
        [ComponentNames.ControllerManager] = ComponentPorts.ControllerManager,
        [ComponentNames.Scheduler] = ComponentPorts.Scheduler,
        [ComponentNames.Operator] = ComponentPorts.Operator,
    };

    /// <returns>The local port on which the pod is probed; null if it has none.</returns>
    public static int? Of(NodeObservation node, DesiredStaticPod pod) =>
        pod.Component == ComponentNames.ApiServer ? node.Manifest(pod.PodName)?.Slot ?? node.Target.Slot
        : Fixed.TryGetValue(pod.Component, out var port) ? port
        : null;

    /// <summary>Names the pod's port and the remedy if another program holds that port; null otherwise.</summary>
    public static string? Problem(NodeObservation node, DesiredStaticPod pod) =>
        Of(node, pod) is { } port && node.TakenPorts.Contains(port)
            ? $"port {port} is in use by another program (find it with `ss -ltnp 'sport = :{port}'` on the node, and stop or move it)"
            : null;

    /// <summary>Whether a listener on this port blocks a component and must be another program, not one of cpctl's containers.</summary>
    public static bool IsForeign(NodeObservation node, int port, bool servesLoopback)
    {
        if (port is ApiServerPortSwitch.First or ApiServerPortSwitch.Second)
        {
            // Only the port of the API server behind 6443 is known. If another one runs, perhaps without a manifest, it may hold this port.
            return node.LiveRunsOf(ComponentNames.ApiServer)
                .All(run => node.Manifest(run.PodName)?.Slot is { } slot && slot == node.Redirect && slot != port);
        }

        // These components bind only 127.0.0.1, so a metrics proxy on the same port of the node's address is no conflict.
        return servesLoopback && Fixed.Any(one => one.Value == port && !node.HasLiveRunOf(one.Key));
    }
}
