using Cpctl.Agent.State;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Replaces a pod that has a fixed name: removes the manifest, waits until the runtime reports the old container gone, then writes the new
/// manifest. Kubelets before 1.22 would start a changed static pod while the old one is still stopping.
/// </summary>
internal static class PodReplacementSteps
{
    /// <summary>The next step for components that are replaced together. An action for any of them takes precedence over a wait.</summary>
    public static ApplyStep? Next(NodeObservation node, IReadOnlyList<string> components)
    {
        var steps = components.Select(component => Next(node, component)).OfType<ApplyStep>().ToArray();
        return steps.FirstOrDefault(step => step.IsAction) ?? steps.FirstOrDefault();
    }

    public static ApplyStep? Next(NodeObservation node, string component)
    {
        if (node.Target.Pod(component) is not { } pod)
            return node.ManifestsOf(component).FirstOrDefault() is { } unwanted ? new ApplyStep.RemoveManifest(unwanted.PodName) : null;

        if (
            node.ManifestsOf(component).FirstOrDefault(manifest => manifest.PodName != pod.PodName || manifest.Text != pod.Manifest) is
            { } old
        )
        {
            return new ApplyStep.RemoveManifest(old.PodName);
        }

        if (!node.IsWritten(pod))
        {
            return node.StoppingRunOf(component) is { } stopping
                ? WaitTimerKeys.ForComponent(component, $"{stopping.PodName} has not stopped yet")
                : new ApplyStep.WriteManifest(pod);
        }

        return Settling(node, pod);
    }

    /// <summary>Returns a wait step until a pod whose manifest is written has started and is healthy; null once it is.</summary>
    public static ApplyStep? Settling(NodeObservation node, DesiredStaticPod pod)
    {
        if (WithoutPort(node, pod) is { } taken)
            return taken;

        if (node.RunOf(pod) is null)
            return WaitTimerKeys.ForComponent(pod.Component, $"{pod.PodName} has not started yet");

        var health = node.HealthOf(pod);
        return health.IsHealthy ? null : WaitTimerKeys.ForComponent(pod.Component, $"{pod.PodName} is not healthy: {health.Message}");
    }

    /// <summary>
    /// Returns a wait if another program holds the pod's port, which is not the revision's fault; null if the port is free.
    /// </summary>
    public static ApplyStep.Wait? WithoutPort(NodeObservation node, DesiredStaticPod pod) =>
        PodPortConflictRules.Problem(node, pod) is { } problem
            ? WaitTimerKeys.ForOthers($"{pod.PodName} can't listen: {problem}", pod.Component)
            : null;
}
