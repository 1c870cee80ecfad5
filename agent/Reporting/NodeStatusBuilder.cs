using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Agent.Reporting;

/// <summary>Builds the node's API status from an observation and the step planned from it.</summary>
internal static class NodeStatusBuilder
{
    public static ControlPlaneNodeStatus Build(
        AgentState state,
        NodeObservation? node,
        ApplyStep? step,
        EtcdNodeStatus? etcd,
        IReadOnlyList<CertificateStatus> certificates,
        ClusterKeysStatus? keys,
        string address,
        string version
    ) =>
        new()
        {
            CurrentRevision = state.LastGood,
            LastGoodRevision = state.LastGood,
            HighestRevision = state.Highest,
            FailedRevision = state.IsRetrying ? null : state.Failed,
            FailureReason = state.IsRetrying ? null : state.FailureReason,
            MissingImage = state.IsRetrying ? null : state.MissingImage,
            Phase = PhaseOf(state, node, step),
            Components = node is null ? [] : [.. node.Target.Pods.Select(pod => Component(node, pod, step)), Kubelet(node, step)],

            StrayManifests = node is null ? [] : [.. node.Strays.Select(stray => stray.FileName)],

            // A node without a revision must not ask to join etcd: its member would never start, and would block other joins.
            Etcd = etcd is null
                ? null
                : etcd with
                {
                    WantsToJoin = etcd.WantsToJoin == true && node is not null && !state.IsLeaving,
                    WantsToLeave = state.IsLeaving && (node is null || NodeLeaveSteps.IsReady(node)),
                },
            Certificates = certificates,
            Keys = keys,
            KmsPlugins = node?.KmsPlugins ?? [],
            Restarted = state.Restarted,
            RegisteredNode = state.RegisteredNode,
            RenewedCertificates = state.RenewedCertificates,
            Kubelet = node?.StartedKubelet is { } started
                ? new KubeletStatus
                {
                    Version = started.Version,
                    Image = node.Target.KubeletBinary is { } program && program.Path == started.Path ? program.Image : null,
                }
                : null,
            PoolKubeletId = node is { IsCommitted: true } ? node.Target.PoolKubeletId : null,
            Address = address,
            AgentVersion = version,
        };

    internal static string PhaseOf(AgentState state, NodeObservation? node, ApplyStep? step)
    {
        if (node is null)
            return AgentPhases.Waiting;

        if (node.IsShuttingDown)
            return step is ApplyStep.ShutDown ? AgentPhases.ShutDown : AgentPhases.ShuttingDown;

        if (state.IsLeaving)
            return step is ApplyStep.Left ? AgentPhases.Left : AgentPhases.Leaving;

        var isFailed = state.Failed is not null && state.Failed == state.Desired && state.Effective != state.Desired;
        return step switch
        {
            ApplyStep.Idle => isFailed ? AgentPhases.Failed : AgentPhases.Ready,
            _ when isFailed => AgentPhases.FallingBack,
            ApplyStep.Wait { Key: WaitTimerKeys.Settled } => AgentPhases.Verifying,
            _ when WaitTimerKeys.IsHeldUp(node, step) && !node.IsCommitted => AgentPhases.Waiting,
            ApplyStep.Wait when node.IsCommitted => AgentPhases.Degraded,
            _ => AgentPhases.Applying,
        };
    }

    private static ComponentStatus Component(NodeObservation node, DesiredStaticPod pod, ApplyStep? step)
    {
        var stays = pod.Component == ComponentNames.Etcd ? EtcdDowngradeCheck.Problem(node) : null;
        var run = node.RunOf(pod) ?? (stays is null ? null : Old(node, pod));
        var health = pod.Component == ComponentNames.Etcd ? node.Etcd.Health : node.HealthOf(pod);
        var waiting =
            step is ApplyStep.Wait wait && wait.Component == pod.Component ? wait.Reason
            : run is null && node.ImageProblem is { } problem && node.MissingImages.Contains(problem.Image)
                ? $"image {problem.Image} can't be pulled: {problem.Reason}"
            : run is null && node.MissingImages.FirstOrDefault() is { } image ? $"image {image} is not on this node yet"
            : null;
        var message = waiting
            ?? (
                run is null ? PodPortConflictRules.Problem(node, pod) ?? "it is not running yet"
                : stays is null ? health.Message
                : $"it stays on a newer version: {stays}"
            );
        return new ComponentStatus
        {
            Name = pod.Component,
            Revision = run is null || stays is not null ? Old(node, pod)?.Revision : pod.Revision,
            Ready =
                run is not null
                && health.IsHealthy
                && (pod.Component != ComponentNames.Etcd || node.Etcd.State is EtcdMemberListState.Voter or EtcdMemberListState.Unknown),
            Restarts = run?.Restarts ?? 0,
            Message = run is null && PodPortConflictRules.Problem(node, pod) is null ? message + LastExit(node, pod) : message,
        };
    }

    /// <summary>A suffix that says how the pod's last container failed; empty if none did.</summary>
    private static string LastExit(NodeObservation node, DesiredStaticPod pod) =>
        node.Ends.GetValueOrDefault(pod.PodName) is [.., { ExitCode: not 0 } end]
            ? $"; its container last exited with code {end.ExitCode}{(end.Cause is null ? "" : $": \"{end.Cause}\"")}"
            : "";

    private static RuntimePod? Old(NodeObservation node, DesiredStaticPod pod) =>
        node.LiveRunsOf(pod.Component).FirstOrDefault(run => run.IsRunning);

    /// <summary>The kubelet's status. A kubelet with new settings is ready only when it has started its test pod.</summary>
    private static ComponentStatus Kubelet(NodeObservation node, ApplyStep? step)
    {
        var unproved =
            node.Kubelet.IsHealthy && step is ApplyStep.Wait wait && wait.Key == WaitTimerKeys.Component(ComponentNames.Kubelet)
                ? wait.Reason
                : null;
        return new()
        {
            Name = ComponentNames.Kubelet,
            Revision = node.KubeletFilesDiffer ? null : node.Target.Number,
            Ready = node.Kubelet.IsHealthy && unproved is null,
            Message =
                node.ImageProblem is { } problem && problem.Image == node.Target.KubeletBinary?.Image
                    ? $"the kubelet can't be taken out of image {problem.Image}: {problem.Reason}"
                    : unproved ?? node.Kubelet.Message,
        };
    }
}
