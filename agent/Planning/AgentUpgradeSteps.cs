using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Replaces the agent with a new one that runs beside it. The new agent reads the stored state and stands by, the old agent releases the
/// node's lock file, and the new agent removes the old manifest. If it dies before that, the old agent takes the lock again.
/// </summary>
internal static class AgentUpgradeSteps
{
    public static ApplyStep? Next(NodeObservation node)
    {
        if (node.Target.Pod(ComponentNames.Agent) is not { } pod || node.SelfPodName is not { } self)
            return null;

        var superfluous = node.OldManifestsOf(pod).FirstOrDefault(manifest => manifest.PodName != self);
        if (superfluous is not null)
            return new ApplyStep.RemoveManifest(superfluous.PodName);

        if (!node.IsWritten(pod))
            return new ApplyStep.WriteManifest(pod);

        if (self == pod.PodName)
            return null;

        return node.StandbyPodName == pod.PodName && node.RunOf(pod) is not null
            ? new ApplyStep.HandOver(pod.PodName)
            : WaitTimerKeys.ForComponent(
                ComponentNames.Agent,
                node.RunOf(pod) is null ? $"{pod.PodName} has not started yet" : $"{pod.PodName} is not standing by yet"
            );
    }
}
