using System.Globalization;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>The revisions and health of one control-plane node, as input to rollout decisions.</summary>
public sealed record RolloutNode
{
    public required string Name { get; init; }

    /// <summary>The node's target revision; 0 if none has been assigned.</summary>
    public required long Target { get; init; }

    /// <summary>The revision that the node runs; null before its first.</summary>
    public long? Current { get; init; }

    /// <summary>The last revision that the node applied and verified as healthy (committed).</summary>
    public long? LastGood { get; init; }

    /// <summary>The revision that failed on the node.</summary>
    public long? Failed { get; init; }

    public string? FailureReason { get; init; }

    /// <summary>The image that could not be pulled, if that is why the revision failed.</summary>
    public string? MissingImage { get; init; }

    /// <summary>Whether every component of the node reports ready.</summary>
    public bool Ready { get; init; }

    /// <summary>Whether the node's agent has sent a heartbeat recently.</summary>
    public bool Reachable { get; init; }

    /// <summary>Whether the node's status is up to date. A node with an outdated status does not count as ready.</summary>
    public bool IsObserved { get; init; } = true;

    /// <summary>Whether the node's kubelet is healthy or its health is unknown. No revision can be applied without the kubelet.</summary>
    public bool KubeletRuns { get; init; } = true;

    /// <summary>Whether the node's kubelet is down and its agent is waiting for it, so that no revision can be applied.</summary>
    public bool IsHeldUp { get; init; }

    /// <summary>
    /// Whether the agent may have seen its target revision: it last reported applying it, or sent a heartbeat after the target was set. If
    /// the agent then went silent, that revision may be the cause.
    /// </summary>
    public bool SawTarget { get; init; }

    /// <summary>Whether the node's machine is going down, although its etcd may still answer.</summary>
    public bool IsShuttingDown { get; init; }

    /// <summary>Whether the node is returning to its last good revision.</summary>
    public bool IsFallingBack { get; init; }

    public bool IsLeaving { get; init; }

    public bool LeadsEtcd { get; init; }

    /// <summary>
    /// The node's pending request for a restart, a reboot or a change of its machine configuration; null when there is none.
    /// </summary>
    public DisruptionRequest? Request { get; init; }

    /// <summary>Whether the operator has approved <see cref="Request"/>, so the agent may be carrying it out.</summary>
    public bool RequestIsAllowed { get; init; }

    /// <summary>The ids of the last restart, reboot and machine configuration that the agent has reported as finished.</summary>
    public IReadOnlyList<(string Operation, string? Id)> Finished { get; init; } = [];

    /// <summary>Whether the node has never run a revision successfully: it is joining, and nothing depends on it yet.</summary>
    public bool IsNew => LastGood is null;

    public bool IsCommitted => Current == Target && LastGood == Target;

    /// <summary>Whether the node has a target revision that has neither been verified as healthy nor failed there.</summary>
    public bool IsBusy => Target != 0 && !IsCommitted && Failed != Target;

    /// <summary>
    /// Whether the node would begin to apply a new target revision at once. A node that is already applying a revision qualifies even while
    /// its kubelet briefly restarts.
    /// </summary>
    public bool CanBegin => Reachable && (KubeletRuns || (IsBusy && !IsHeldUp));

    /// <summary>Whether the node is already unhealthy. Such a node gets a new revision first, because it has the least to lose.</summary>
    public bool IsBroken => !Ready || Failed == Target;

    /// <summary>Builds the request for permission to disrupt this node by rolling a revision out to it.</summary>
    public DisruptionRequest RolloutTo(long revision, bool stopsEtcd) =>
        new(Name, DisruptionKinds.Rollout, revision.ToString(CultureInfo.InvariantCulture), stopsEtcd);
}

/// <summary>Converts ControlPlaneNodes to the summaries from which rollouts and the status are computed.</summary>
public static class RolloutNodeList
{
    /// <summary>The annotation with the time (RFC 3339) at which the operator last set spec.targetRevision.</summary>
    public const string TargetSetAt = "cpctl.dev/target-set-at";

    /// <summary>Converts the control-plane nodes among <paramref name="nodes"/>, sorted by name. Workers have no revisions.</summary>
    public static IReadOnlyList<RolloutNode> Read(IEnumerable<ControlPlaneNode> nodes, ControlPlane controlPlane, DateTimeOffset now) =>
        [
            .. nodes
                .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Metadata.DeletionTimestamp is null)
                .OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)
                .Select(node => Read(node, controlPlane, now)),
        ];

    private static RolloutNode Read(ControlPlaneNode node, ControlPlane controlPlane, DateTimeOffset now)
    {
        var status = node.Status ?? new ControlPlaneNodeStatus();
        var name = node.Metadata.Name!;
        var member = controlPlane.Status?.Etcd?.Members.FirstOrDefault(m => m.Name == name);
        var kubeletRuns = status.Components.FirstOrDefault(component => component.Name == ComponentNames.Kubelet)?.Ready ?? true;
        var isStale = AgentLiveness.DiagnosticsOf(node) is { } diagnostics && AgentLiveness.IsStale(diagnostics);
        var request = Requests(node).OrderByDescending(one => one.Id == node.Spec.AllowedRestart).FirstOrDefault();
        return new RolloutNode
        {
            Name = name,
            Target = node.Spec.TargetRevision,
            Current = status.CurrentRevision,
            LastGood = status.LastGoodRevision,
            Failed = status.FailedRevision,
            FailureReason = status.FailureReason,
            MissingImage = status.MissingImage,
            IsObserved = AgentLiveness.IsObserved(node, now),
            Ready = !isStale && status.Components.Count > 0 && status.Components.All(component => component.Ready),
            KubeletRuns = kubeletRuns,
            IsHeldUp = !kubeletRuns && !isStale && status.Phase == AgentPhases.Waiting,
            Reachable = !AgentLiveness.IsSilent(node, now),
            SawTarget = SawTarget(node),
            IsShuttingDown = AgentPhases.IsShuttingDown(status.Phase),
            IsFallingBack = status.Phase == AgentPhases.FallingBack,
            IsLeaving = node.Spec.Leave == true,
            Request = request,
            RequestIsAllowed = request is not null && request.Id == node.Spec.AllowedRestart,
            Finished =
            [
                (DisruptionKinds.Restart, status.Restarted),
                (DisruptionKinds.Reboot, status.Machine?.Rebooted),
                (
                    DisruptionKinds.MachineTrial,
                    status.Machine is { } machine && !MachinePhases.IsChanging(machine.Phase) ? machine.Id : null
                ),
            ],
            LeadsEtcd = member is { IsLeader: true },
        };
    }

    /// <summary>
    /// Lists the node's pending restarts and machine changes. Applying a machine configuration may stop etcd, like a reboot.
    /// </summary>
    private static IEnumerable<DisruptionRequest> Requests(ControlPlaneNode node)
    {
        var (name, spec) = (node.Metadata.Name!, node.Spec);
        if (spec.Leave == true)
            yield break;

        if (spec.Restart is { } restart && restart.Id != node.Status?.Restarted)
        {
            var stopsEtcd = restart.Components.Count == 0 || restart.Components.Contains(ComponentNames.Etcd, StringComparer.Ordinal);
            yield return new(name, DisruptionKinds.Restart, restart.Id, stopsEtcd);
        }

        if (
            spec.Reboot is { } reboot
            && reboot.Id != node.Status?.Machine?.Rebooted
            && (spec.Drain?.State == NodeDrain.Done || spec.AllowedRestart == reboot.Id)
        )
        {
            yield return new(name, DisruptionKinds.Reboot, reboot.Id);
        }

        if (MachinePhases.IsChanging(MachineConfigProgress.Phase(node)))
            yield return new(name, DisruptionKinds.MachineTrial, MachineConfigProgress.Given(node));
    }

    private static bool SawTarget(ControlPlaneNode node)
    {
        if (node.Status?.LastHeartbeat is not { } heartbeat)
            return false;

        // Check the agent's reported phase first: if the operator's clock has jumped, the timestamps below can't be compared.
        var isApplying = node.Status.Phase is AgentPhases.Applying or AgentPhases.Verifying;
        return (isApplying && node.Status.HighestRevision >= node.Spec.TargetRevision)
            || node.Metadata.Annotations?.TryGetValue(TargetSetAt, out var text) != true
            || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var set)
            || heartbeat > set;
    }
}
