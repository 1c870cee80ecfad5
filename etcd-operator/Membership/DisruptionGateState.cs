using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>The stored state of the disruption gate: the one operation that may disrupt a control-plane node, and those waiting.</summary>
public sealed record DisruptionGateState
{
    /// <summary>The id of the etcd cluster that stored this record. A restore creates a new cluster, which ignores the record.</summary>
    public string? ClusterId { get; set; }

    public DisruptionQueueEntry? Holder { get; set; }

    /// <summary>The operations that wait for permission to disrupt a node, oldest first.</summary>
    public IReadOnlyList<DisruptionQueueEntry> Waiting { get; set; } = [];

    /// <summary>
    /// Unfinished operations that have disrupted their node for too long. They get another turn only while nothing else waits.
    /// </summary>
    public IReadOnlyList<DisruptionRequest> Overdue { get; set; } = [];

    [JsonIgnore]
    public bool IsEmpty => this is { Holder: null, Waiting.Count: 0, Overdue.Count: 0 };

    /// <summary>Returns the record without the permission and queue entries that were not renewed in time.</summary>
    public DisruptionGateState WithoutExpired() =>
        this with
        {
            Holder = Holder is { IsExpired: false } ? Holder : null,
            Waiting = [.. Waiting.Where(ticket => !ticket.IsExpired)],
        };

    /// <summary>Returns the record without the given operation, whether it may disrupt its node or is waiting to.</summary>
    public DisruptionGateState Without(DisruptionRequest claim) =>
        this with
        {
            Holder = claim.Continues(Holder?.Claim) ? null : Holder,
            Waiting = [.. Waiting.Where(ticket => !claim.Continues(ticket.Claim))],
        };

    public bool IsOverdue(DisruptionRequest claim) => Overdue.Any(claim.IsSameRequest);

    /// <summary>Converts the record for the ControlPlane's status; null while no operation disrupts a node or waits to do so.</summary>
    public DisruptionGateStatus? ToStatus() =>
        Holder is null && Waiting.Count == 0
            ? null
            : new() { Holder = Holder?.ToStatus(), Waiting = [.. Waiting.Select(ticket => ticket.ToStatus())] };
}

/// <summary>
/// The entry of an operation that may disrupt its node, or waits for its turn. A ticket expires when a reader has seen it unchanged for
/// <see cref="Lifetime"/>, so no decision compares the clocks of two machines.
/// </summary>
/// <param name="Since">When the ticket was issued, by its writer's clock; only for display.</param>
/// <param name="ExpiresAt">When the ticket expires unless it is renewed, by its writer's clock; only for display.</param>
public sealed record DisruptionQueueEntry(DisruptionRequest Claim, DateTimeOffset Since, DateTimeOffset ExpiresAt)
{
    /// <summary>
    /// How long a permission to disrupt a node, or a place in the queue, lasts without a renewal. If the leading operator dies, this is
    /// long enough for a standby operator to take over the Lease and continue the renewals.
    /// </summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(45);

    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    /// <summary>The number of renewals. The counter makes every renewal change the stored entry, which is how readers detect it.</summary>
    public int Renewals { get; init; }

    /// <summary>How long the operation had held its permission to disrupt a node, or its place in the queue, at the last renewal.</summary>
    public TimeSpan Held { get; init; }

    /// <summary>
    /// Whether the permission to disrupt a node was last renewed by the process that does the work, and not by the operator on that
    /// process's behalf. If so, the disruption may be under way right now.
    /// </summary>
    public bool IsConfirmed { get; init; }

    /// <summary>Why the operation may not disrupt its node yet; null once it has the permission.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>
    /// Whether the operation waits only because another operation goes first, and not because of the state of the etcd members.
    /// </summary>
    public bool IsQueued { get; init; }

    /// <summary>How long this process has seen this entry unchanged, which decides when the entry expires.</summary>
    [JsonIgnore]
    public TimeSpan Age { get; set; }

    [JsonIgnore]
    public bool IsExpired => Age >= Lifetime;

    [JsonIgnore]
    public bool IsDueForRenewal => Age >= RenewalInterval;

    public static DisruptionQueueEntry Of(DisruptionRequest claim, DateTimeOffset now) => new(claim, now, now + Lifetime);

    public DisruptionQueueEntry Renewed(DateTimeOffset now) =>
        this with
        {
            ExpiresAt = now + Lifetime,
            Renewals = Renewals + 1,
            Held = Held + Age,
            IsConfirmed = false,
            Age = TimeSpan.Zero,
        };

    internal DisruptionGateEntry ToStatus() =>
        new()
        {
            Node = Claim.Node,
            Operation = Claim.Operation,
            Reason = Claim.Reason,
            Since = Rfc3339.WholeSecond(Since),
            ExpiresAt = WaitsFor is null ? Rfc3339.WholeSecond(ExpiresAt) : null,
            WaitsFor = WaitsFor,
        };
}

/// <summary>The inputs for deciding whether a node may be disrupted: the gate's stored state, the etcd members and the time.</summary>
/// <param name="Record">The operations that disrupt a node or wait to do so, without expired entries.</param>
/// <param name="View">The members, observed after the record was read.</param>
/// <param name="Now">The time to write into new and renewed entries.</param>
public sealed record DisruptionInputs(DisruptionGateState Record, ClusterView View, DateTimeOffset Now)
{
    public DisruptionApiInputs Facts { get; init; } = DisruptionApiInputs.None;
}

/// <summary>
/// The disruption gate's inputs from the API: spec.rollout.allowOutage, etcd's published status, and nodes that shut down.
/// </summary>
/// <param name="AllowOutage">spec.rollout.allowOutage.</param>
/// <param name="Published">The operator's findings about the members; null if they are unknown.</param>
/// <param name="ShuttingDown">Nodes whose machines are going down, although their members may still answer.</param>
public sealed record DisruptionApiInputs(bool AllowOutage, EtcdClusterStatus? Published, IReadOnlyCollection<string> ShuttingDown)
{
    /// <summary>
    /// How long after its last heartbeat a node still counts as shutting down. A limit is needed because a machine that is off never
    /// updates its status. After this time, its etcd member is seen to be down anyway.
    /// </summary>
    private static readonly TimeSpan ShutdownLasts = TimeSpan.FromSeconds(100);

    public static DisruptionApiInputs None { get; } = new(AllowOutage: false, Published: null, []);

    /// <summary>
    /// Reads the inputs for disruption decisions from the API objects. The nodes' heartbeats must use the same clock as
    /// <paramref name="now"/>.
    /// </summary>
    public static DisruptionApiInputs Of(ControlPlane controlPlane, IEnumerable<ControlPlaneNode> nodes, DateTimeOffset now) =>
        new(
            controlPlane.Spec.Rollout.AllowOutage,
            controlPlane.Status?.Etcd,
            [
                .. MemberRequestReader
                    .ControlPlaneNodesOf(nodes)
                    .Where(node => AgentPhases.IsShuttingDown(node.Status?.Phase) && now - node.Status?.LastHeartbeat < ShutdownLasts)
                    .Select(node => node.Metadata.Name!),
            ]
        );
}
