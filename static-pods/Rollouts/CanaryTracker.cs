using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Tracks the canary nodes of a change, so that a failure is remembered even after its node is gone. A node is recorded as a
/// <see cref="CanaryNodeRecord"/> before it gets the change, because the change may take the operator down. If the node leaves the rollout
/// after it has failed or stopped answering, the change stays stopped until it is corrected or retried. A node that leaves healthy stops
/// nothing, unless <see cref="NeedsResult"/>.
/// </summary>
/// <param name="Change">The rollout's name.</param>
/// <param name="Id">The id of the wanted settings; null for none.</param>
/// <param name="Stored">The canaries in the status. Those of other changes are ignored.</param>
/// <param name="Nodes">The nodes that the change is for.</param>
/// <param name="All">All nodes of the cluster.</param>
public sealed record CanaryTracker(
    string Change,
    string? Id,
    IReadOnlyList<CanaryNodeRecord> Stored,
    IReadOnlyList<ControlPlaneNode> Nodes,
    IReadOnlyList<ControlPlaneNode> All,
    ControlPlane Cluster,
    DateTimeOffset Now
)
{
    private const int LongestProblem = 1000;
    private const string Unheard = "its agent has not reported since it got the change";

    /// <summary>The nodes among <see cref="Nodes"/> that already have the change or may get it.</summary>
    public IReadOnlyList<BatchRolloutNode> Members { get; init; } = [];

    /// <summary>Whether the change counts as failed if the given node goes offline. A failure that a node reports always counts.</summary>
    public Func<ControlPlaneNode, bool> IsWatched { get; init; } = _ => false;

    /// <summary>Whether a node has not passed an earlier change, which may have caused its outage and be part of this one.</summary>
    public Func<string, bool> IsInEarlierTrial { get; init; } = _ => false;

    /// <summary>
    /// Whether a canary that leaves during its trial stops the change. It ends the trial, and never reports a failure. If null, only one
    /// that has lost its ControlPlaneNode does.
    /// </summary>
    public bool? NeedsResult { get; init; }

    /// <summary>Whether the change is retried when a failed canary node returns to the cluster or pool that it had left.</summary>
    public bool RetriesOnReturn { get; init; }

    /// <summary>The canary node that failed or went silent and was then removed from the cluster or pool; null if there is none.</summary>
    public CanaryNodeRecord? Failed => Departed().FirstOrDefault();

    /// <summary>The step that stops the rollout because of the canary in <see cref="Failed"/>; null if there is no such canary.</summary>
    public BatchRolloutStep.RolloutFailed? Stop =>
        Failed is { } failed ? new($"the change {Describe(failed)}") { HasNodeLeft = true } : null;

    private IEnumerable<CanaryNodeRecord> Current =>
        Stored.Where(canary => canary.Change == Change && canary.Id == (Id ?? "") && canary.Retry == RolloutRetry.LastOf(Cluster));

    /// <summary>Creates the tracker for settings that are not part of a revision.</summary>
    public static CanaryTracker OfSettings(
        string change,
        string? id,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyList<ControlPlaneNode> all,
        ControlPlane cluster,
        DateTimeOffset now
    ) => new(change, id, cluster.Status?.SettingsCanaries ?? [], nodes, all, cluster, now);

    /// <summary>Writes a list of canaries into the given status field, unless it is unchanged.</summary>
    public static async Task StoreAsync(
        IKubernetesClient client,
        string field,
        IReadOnlyList<CanaryNodeRecord>? stored,
        IReadOnlyList<CanaryNodeRecord> next,
        CancellationToken cancellationToken
    )
    {
        if (next.SequenceEqual(stored ?? []))
            return;
        var json = next.Count == 0 ? null : JsonSerializer.SerializeToNode(next, ApiJson.Default.IReadOnlyListCanaryNodeRecord);
        await client.PatchControlPlaneStatusAsync(new JsonObject { [field] = json }, cancellationToken);
    }

    /// <summary>Whether the node with this name is a canary, and is still among the nodes that the change is for.</summary>
    public bool IsCanary(string name) =>
        Current.Any(canary => !canary.HasLeft && canary.Node == name && Nodes.Any(node => Is(canary, node)));

    /// <summary>The canaries to store before any node is changed.</summary>
    /// <param name="starting">The nodes that are about to get the change.</param>
    public IReadOnlyList<CanaryNodeRecord> Next(IReadOnlyCollection<string> starting)
    {
        var next = Departed().ToList();
        foreach (var member in Members.Where(member => (member.Given == Id && member.Runs != Id) || starting.Contains(member.Name)))
        {
            var node = Nodes.First(node => node.Metadata.Name == member.Name);
            var known = Current.FirstOrDefault(canary => !canary.HasLeft && Is(canary, node));
            var failure = member.Given == Id ? member.Failure : null;

            // Skip a node that was down before it got the change, because its outage says nothing about the change.
            var counts = known is not null || Outage(node) is null || (starting.Contains(member.Name) && IsInEarlierTrial(member.Name));
            if (failure is null && !(IsWatched(node) && counts))
                continue;
            var canary = known ?? Begin(node);
            next.Add(
                canary with
                {
                    Problem = failure is null ? Trouble(canary, node) : failure[..Math.Min(failure.Length, LongestProblem)],
                }
            );
        }

        return [.. next.OrderBy(canary => canary.Node, StringComparer.Ordinal).ThenBy(canary => canary.HasLeft)];
    }

    internal static string Describe(CanaryNodeRecord failed) =>
        $"failed on {failed.Node}, which has left the rollout since: {failed.Problem}; no other node gets it "
        + "(correct the spec, or run `cpctl rollout retry` if the change was not the cause)";

    private static bool Is(CanaryNodeRecord canary, ControlPlaneNode node) =>
        node.Metadata.Name == canary.Node && NodeUids.Of(node).Contains(canary.Uid, StringComparer.Ordinal);

    private CanaryNodeRecord Begin(ControlPlaneNode node) =>
        new()
        {
            Change = Change,
            Id = Id ?? "",
            Node = node.Metadata.Name!,
            Uid = node.Metadata.Uid,
            Since = Rfc3339.WholeSecond(Now),
            Retry = RolloutRetry.LastOf(Cluster),
        };

    private IEnumerable<CanaryNodeRecord> Departed() =>
        from canary in Current
        let member = Nodes.FirstOrDefault(node => Is(canary, node))
        where member is null || (canary.HasLeft && !(RetriesOnReturn && Outage(member) is null))
        let problem = ProblemOf(canary)
        where problem is not null
        select canary with
        {
            Problem = problem,
            HasLeft = true,
        };

    /// <summary>
    /// Returns a canary node's problem; null if it has none. A new canary counts as "not heard from" until its next heartbeat, which clears
    /// that problem even if the node has left its pool.
    /// </summary>
    private string? ProblemOf(CanaryNodeRecord canary)
    {
        var problem =
            canary.Problem is null or Unheard && All.FirstOrDefault(node => Is(canary, node)) is { } present
                ? Trouble(canary, present)
                : canary.Problem;
        return problem ?? ((NeedsResult ?? HasLostItsObject(canary)) ? "it had not finished trying the change" : null);
    }

    /// <summary>
    /// A removal begins in etcd, so a member without its ControlPlaneNode has not left: it still tries the change. A recreated or restored
    /// ControlPlane lists no members yet, and can't tell.
    /// </summary>
    private bool HasLostItsObject(CanaryNodeRecord canary) =>
        !All.Any(node => Is(canary, node)) && Cluster.Status?.Etcd?.Members.Any(member => member.Name == canary.Node) != false;

    private string? Trouble(CanaryNodeRecord canary, ControlPlaneNode node) =>
        Outage(node) ?? (node.Status?.LastHeartbeat > canary.Since ? null : Unheard);

    private string? Outage(ControlPlaneNode node) =>
        AgentLiveness.IsLate(node, Now) ? "its agent stopped reporting"
        : Cluster.Status?.Etcd?.Members.Any(member => member.Name == node.Metadata.Name && !member.Healthy) == true
            ? "its etcd member stopped answering"
        : null;
}
