using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Cuts short the kubelet's restart back-off, which can grow to five minutes. Otherwise an API server that exited because etcd was down
/// would return minutes after etcd.
/// </summary>
internal static class BackOffResetSteps
{
    /// <summary>
    /// How long a pod may be in back-off before the agent ends that. The kubelet restarts the pod at its next sync, 5 to 15 s later; from
    /// Kubernetes 1.35 on, at most 90 s after the container's exit (https://github.com/kubernetes/kubernetes/pull/133066).
    /// </summary>
    internal static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    /// <summary>The components that exit when no API server answers. They are reset together, so a broken one blocks no other.</summary>
    private static readonly string[] Clients = [ComponentNames.ControllerManager, ComponentNames.Scheduler, ComponentNames.Operator];

    /// <summary>
    /// Returns the step that ends a pod's overlong restart back-off by removing its exited containers; null if no pod needs that. Does
    /// nothing while the revision can still be rolled back (a node's first one can't), because crash loop detection needs those containers.
    /// Never applies to etcd, because its exited containers show whether its data is damaged.
    /// </summary>
    public static ApplyStep? End(ApplyStep.Wait wait, NodeObservation node) =>
        (node.IsCommitted || node.LastGood is null) && Startable(wait, node).FirstOrDefault(pod => IsHeldBack(pod, node)) is { } held
            ? new ApplyStep.EndBackOff(held.PodName)
            : null;

    /// <summary>The pods whose restart back-off may be cut short, because the components that they depend on are healthy.</summary>
    private static IEnumerable<DesiredStaticPod> Startable(ApplyStep.Wait wait, NodeObservation node) =>
        wait.Component == ComponentNames.Etcd ? []
        : Clients.Contains(wait.Component, StringComparer.Ordinal)
            ? node.Target.Pods.Where(pod => Clients.Contains(pod.Component, StringComparer.Ordinal))
        : node.Target.Pods.Where(pod => pod.Component == wait.Component);

    private static bool IsHeldBack(DesiredStaticPod pod, NodeObservation node) =>
        !node.IsAlive(pod.PodName)
        && node.Pods.Any(run => run.PodName == pod.PodName && run.LastExit is not null)
        && node.Ends.GetValueOrDefault(pod.PodName) is [.., var last]
        && node.ObservedAt - last.EndedAt >= Longest;
}
