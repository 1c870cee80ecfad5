using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Machines;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>A control-plane node as a rollout sees it.</summary>
public sealed record RolloutNode
{
    public required string Name { get; init; }

    /// <summary>The revision it is told to run; 0 when nobody told it yet.</summary>
    public required long Target { get; init; }

    /// <summary>The revision it runs; null before its first.</summary>
    public long? Current { get; init; }

    /// <summary>The revision it last committed.</summary>
    public long? LastGood { get; init; }

    /// <summary>The revision it gave up.</summary>
    public long? Failed { get; init; }

    public string? FailureReason { get; init; }

    /// <summary>The image that could not be pulled, if that was the cause.</summary>
    public string? MissingImage { get; init; }

    /// <summary>Every component reports ready.</summary>
    public bool Ready { get; init; }

    /// <summary>Its agent was heard of lately.</summary>
    public bool Reachable { get; init; }

    /// <summary>Its kubelet is healthy, or not known to be anything else: without it nothing can be applied.</summary>
    public bool KubeletRuns { get; init; } = true;

    /// <summary>Its agent says that it can do nothing until the kubelet is back, whatever it was told.</summary>
    public bool IsHeldUp { get; init; }

    /// <summary>Its agent was heard of after the target was set: if it is silent now, the target may be why.</summary>
    public bool SawTarget { get; init; }

    /// <summary>Its machine is going down, although its etcd may still answer.</summary>
    public bool IsShuttingDown { get; init; }

    public bool LeadsEtcd { get; init; }

    /// <summary>Its member; null while it has none.</summary>
    public ulong? EtcdMember { get; init; }

    /// <summary>Id of a restart, reboot or machine configuration that is not carried out yet; null when there is none.</summary>
    public string? Restart { get; init; }

    /// <summary>The operator has handed that restart out: the agent may be at it.</summary>
    public bool RestartIsAllowed { get; init; }

    /// <summary>etcd is among what restarts.</summary>
    public bool RestartStopsEtcd { get; init; }

    /// <summary>It has never committed a revision: it is joining, and nothing depends on it yet.</summary>
    public bool IsNew => LastGood is null;

    public bool IsCommitted => Current == Target && LastGood == Target;

    /// <summary>It was told and has neither committed nor given up.</summary>
    public bool IsBusy => Target != 0 && !IsCommitted && Failed != Target;

    /// <summary>
    /// It would begin at once if it was told. One that is at work may do without its kubelet for the moment in which that restarts.
    /// </summary>
    public bool CanBegin => Reachable && (KubeletRuns || (IsBusy && !IsHeldUp));

    /// <summary>Something is wrong with it already: it goes first, for it has the least to lose.</summary>
    public bool IsBroken => !Ready || Failed == Target;
}

/// <summary>Reads nodes as rollouts and status see them.</summary>
internal static class NodeReader
{
    /// <summary>When the operator set spec.targetRevision last, RFC 3339.</summary>
    public const string TargetSetAt = "cpctl.dev/target-set-at";

    /// <summary>The control-plane nodes among <paramref name="nodes"/>, by name: workers have no revisions.</summary>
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
        var restart = Disruptions(node).OrderByDescending(one => one.Id == node.Spec.AllowedRestart).FirstOrDefault();
        return new RolloutNode
        {
            Name = name,
            Target = node.Spec.TargetRevision,
            Current = status.CurrentRevision,
            LastGood = status.LastGoodRevision,
            Failed = status.FailedRevision,
            FailureReason = status.FailureReason,
            MissingImage = status.MissingImage,
            Ready = status.Components.Count > 0 && status.Components.All(component => component.Ready),
            KubeletRuns = kubeletRuns,
            IsHeldUp = !kubeletRuns && status.Phase == AgentPhases.Waiting,
            Reachable = !AgentLiveness.IsSilent(node, now),
            SawTarget = SawTarget(node),
            IsShuttingDown = AgentPhases.IsShuttingDown(status.Phase),
            Restart = restart.Id,
            RestartIsAllowed = restart.Id is not null && restart.Id == node.Spec.AllowedRestart,
            RestartStopsEtcd = restart.StopsEtcd,
            LeadsEtcd = member is { IsLeader: true },
            EtcdMember = MemberId.TryParse(status.Etcd?.MemberId ?? member?.Id, out var id) ? id : null,
        };
    }

    /// <summary>A new configuration of the machine may stop etcd as surely as a reboot.</summary>
    private static IEnumerable<(string? Id, bool StopsEtcd)> Disruptions(ControlPlaneNode node)
    {
        if (node.Spec.Leave == true)
            yield break;

        if (node.Spec.Restart is { } restart && restart.Id != node.Status?.Restarted)
        {
            yield return (
                restart.Id,
                restart.Components.Count == 0 || restart.Components.Contains(ComponentNames.Etcd, StringComparer.Ordinal)
            );
        }

        foreach (var id in MachineProgress.Disruptions(node))
            yield return (id, true);
    }

    private static bool SawTarget(ControlPlaneNode node)
    {
        if (node.Status?.LastHeartbeat is not { } heartbeat)
            return false;

        return node.Metadata.Annotations?.TryGetValue(TargetSetAt, out var text) != true
            || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var set)
            || heartbeat > set;
    }
}
