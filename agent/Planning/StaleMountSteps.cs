using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Restarts containers that still mount a deleted directory. A working etcd or API server keeps running until a user requests its restart,
/// because requested restarts are coordinated to affect one node at a time.
/// </summary>
internal static class StaleMountSteps
{
    public static ApplyStep? Next(NodeObservation node) =>
        Affected(node).FirstOrDefault(pod => !Serves(node, pod)) is { } pod
            ? new ApplyStep.Remount(pod.Component, node.RunOf(pod)!.ContainerId!)
            : null;

    /// <summary>The components with a deleted mount that still work, and so wait until a user requests their restart.</summary>
    public static IEnumerable<string> Waiting(NodeObservation node) =>
        Affected(node).Where(pod => Serves(node, pod)).Select(pod => pod.Component);

    /// <summary>The etcd and API server pods that mount a deleted directory and do not work at this moment.</summary>
    public static IEnumerable<string> Failing(NodeObservation node) =>
        Affected(node)
            .Where(pod => pod.Component is ComponentNames.Etcd or ComponentNames.ApiServer && !Serves(node, pod))
            .Select(pod => pod.PodName);

    private static IEnumerable<DesiredStaticPod> Affected(NodeObservation node) =>
        node.Target.Pods.Where(pod => node.StaleMounts.Contains(pod.PodName, StringComparer.Ordinal) && node.RunOf(pod) is not null);

    private static bool Serves(NodeObservation node, DesiredStaticPod pod) =>
        pod.Component switch
        {
            ComponentNames.Etcd => node.Etcd.Health.IsHealthy,
            ComponentNames.ApiServer => node.HealthOf(pod).IsHealthy,
            _ => false,
        };
}
