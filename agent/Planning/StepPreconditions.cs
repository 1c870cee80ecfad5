using Cpctl.Api.Contract.Configuration;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Agent.Planning;

/// <summary>
/// Delays a step until the node has capacity for its pods and a changed virtual IP works. These checks query the API or the network, so the
/// agent runs them only right before a step that depends on them. A node's first revision, a rollback and the start of a missing component
/// skip the checks, because they replace nothing that works.
/// </summary>
internal static class StepPreconditions
{
    /// <summary>The component name under which waits for the virtual IP, and its failures, are reported.</summary>
    public const string VirtualAddress = "virtual-ip";

    /// <summary>How long to wait for the virtual IP's network interface or subnet to appear, for example after a boot.</summary>
    private static readonly TimeSpan LateInterface = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The wait or fallback that replaces <paramref name="step"/> while the node lacks capacity or the virtual IP does not work; null if
    /// the step may go on.
    /// </summary>
    public static ApplyStep? Obstacle(ApplyStep step, NodeObservation node) =>
        NeedsCapacity(step, node) && node.Room is { } room ? WithoutRoom(room, node)
        : !NeedsAddress(step, node) || node.VirtualIPFault is not { } fault ? null
        : fault.IsFinal && WaitTimerKeys.For(node, WaitTimerKeys.Component(VirtualAddress)) >= LateInterface
            ? new ApplyStep.FallBack(node.Target.Number, null, $"spec.virtualIP does not fit this node: {fault.Reason}")
        : WaitTimerKeys.ForComponent(VirtualAddress, fault.Reason);

    /// <summary>Whether the step makes the kubelet admit a pod, or stops a pod whose successor the kubelet has to admit.</summary>
    public static bool NeedsCapacity(ApplyStep step, NodeObservation node) =>
        IsOnTrial(node)
        && step switch
        {
            ApplyStep.WriteKubeletFiles or ApplyStep.StartKubeletProof => true,
            ApplyStep.WriteManifest(var pod) => node.OldManifestsOf(pod).Any(),
            ApplyStep.RemoveManifest(var name) => StaticPod.Of(name) is { SideBySide: false } && node.Target.Pod(name) is not null,
            _ => false,
        };

    /// <summary>Whether the virtual IP must be checked before this step: true if it prepares or commits a new revision.</summary>
    public static bool NeedsAddress(ApplyStep step, NodeObservation node) =>
        IsOnTrial(node)
        && node.Target.Pod(ComponentNames.ApiServer) is not null
        && step is ApplyStep.Prepare or ApplyStep.Commit or ApplyStep.Wait { Key: WaitTimerKeys.Settled };

    /// <summary>
    /// The peak resource requests of cpctl's pods during the rest of the revision's rollout. The kubelet stops counting a static pod when
    /// its manifest is removed.
    /// </summary>
    internal static ResourceAmounts Peak(NodeObservation node)
    {
        var level = Sum(node.Manifests.Where(manifest => manifest.PodName != KubeletTestPodManifest.PodName));
        var peak = KubeletSteps.NeedsProof(node) ? level.Plus(ResourceAmounts.OnePod) : level;
        foreach (var pod in node.Target.Pods)
        {
            var wanted = ResourceAmounts.OfManifest(pod.Manifest);
            if (!node.IsWritten(pod) && StaticPod.Of(pod.Component) is { SideBySide: true })
                peak = peak.Max(level.Plus(wanted));
            level = level.Minus(Sum(node.ManifestsOf(pod.Component))).Plus(wanted);
            peak = peak.Max(level);
        }

        return peak;
    }

    private static bool IsOnTrial(NodeObservation node) =>
        node is { IsCommitted: false, LastGood: not null, IsLeaving: false, IsShuttingDown: false };

    private static ApplyStep.Wait? WithoutRoom(FreeNodeCapacity room, NodeObservation node)
    {
        var component = node.Target.Pods.FirstOrDefault(pod => !node.IsWritten(pod))?.Component ?? ComponentNames.Kubelet;
        if (room.Problem is { } problem)
        {
            return MayRepairApi(node)
                ? null
                : new(
                    WaitTimerKeys.RoomUnknown,
                    $"it is unknown whether the node has room for revision {node.Target.Number}: {problem}",
                    component
                );
        }

        return Peak(node).Beyond(room.Available) is { } lack
            ? new(
                WaitTimerKeys.Room,
                $"the node lacks {lack} for revision {node.Target.Number}, and the kubelet would evict a pod "
                    + "(move pods away from the node, or lower their requests)",
                component
            )
            : null;
    }

    /// <summary>
    /// Whether this control-plane node has no working API server. The revision may then be the fix, so it must not wait for the API to
    /// report the node's capacity.
    /// </summary>
    private static bool MayRepairApi(NodeObservation node) =>
        node.Target.Pod(ComponentNames.ApiServer) is not null
        && (!node.HasLiveRunOf(ComponentNames.ApiServer) || WaitTimerKeys.IsOver(node, WaitTimerKeys.RoomUnknown));

    private static ResourceAmounts Sum(IEnumerable<ManifestFile> manifests) =>
        manifests.Aggregate(default(ResourceAmounts), (sum, manifest) => sum.Plus(ResourceAmounts.OfManifest(manifest.Text)));
}

/// <summary>The node's allocatable resources that other pods leave for cpctl's static pods.</summary>
/// <param name="Available">The free resources once the target revision's kubelet settings are in effect.</param>
/// <param name="Problem">Why the free capacity could not be read; null if it was.</param>
internal sealed record FreeNodeCapacity(ResourceAmounts Available, string? Problem = null);

/// <summary>Why the revision's virtual IP does not work on this node.</summary>
/// <param name="Reason">A human-readable clause.</param>
/// <param name="IsFinal">Whether the settings do not fit the machine's network, so that the revision fails after a short wait.</param>
internal sealed record VirtualIPFault(string Reason, bool IsFinal = false);
