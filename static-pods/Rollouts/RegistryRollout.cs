using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Rolls out registry credentials, and the registry mirrors and CAs of the cluster and its node pools. Agents read the settings themselves,
/// so the operator only lists in status.rollouts which nodes may apply them. This rollout never waits for other rollouts, because they may
/// need the new settings to pull an image. Pure.
/// </summary>
public static class RegistryRollout
{
    /// <summary>The name of the Secret with the cluster's registry credentials.</summary>
    public const string CredentialsSecret = "registry-credentials";

    /// <summary>The id by which a node's status reports its registry settings.</summary>
    /// <param name="text">The node's <see cref="NodeImageRegistries.Text"/>.</param>
    /// <param name="credentials">The resourceVersion of <see cref="CredentialsSecret"/>; null if there is none.</param>
    public static string? IdOf(string? text, string? credentials = null) => text is null ? null : PoolKubelet.IdOf(text + credentials);

    /// <summary>
    /// Builds the entry in status.rollouts for the rollout of registry settings; null if no node has or needs such settings.
    /// </summary>
    /// <param name="credentials">The resourceVersion of <see cref="CredentialsSecret"/>; null if there is none.</param>
    /// <param name="stop">The step that stops the rollout because a canary (<see cref="Trials"/>) failed; null if none did.</param>
    public static BatchRolloutSummary? Line(
        ControlPlane cluster,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now,
        string? credentials = null,
        BatchRolloutStep? stop = null
    )
    {
        var hold = stop ?? BatchRolloutHold.OfSpec(cluster);
        var groups = (
            from node in nodes
            where TakesTurns(node)
            group node by node.Spec.PoolRegistries into alike
            let wanted = IdOf(new NodeImageRegistries(cluster.Spec.Registries, alike.Key).Text, credentials)
            let members = alike.Select(node => RolloutRetry.SkipIfOff(Member(node, wanted, now), node, cluster)).ToArray()
            let next = BatchRolloutPlanner.Next(wanted, BatchRolloutPlanner.BatchOf(cluster.Spec.Rollout, members.Length), hold, members)
            select (Pool: alike.Key, Step: next, Updated: members.Count(member => member.Has(wanted)), Total: members.Length)
        ).ToArray();
        var hasNone = cluster.Spec.Registries.Count == 0 && credentials is null;
        if (Array.TrueForAll(groups, one => one is { Pool: null, Step: BatchRolloutStep.RolloutComplete } && hasNone))
            return null;

        // Each group of nodes with different settings has its own canary. One group changes at a time, and a failure stops all.
        var step = groups
            .OrderBy(one => one.Pool, StringComparer.Ordinal)
            .Select(one => one.Step)
            .MaxBy(one =>
                (one is BatchRolloutStep.RolloutFailed, one is BatchRolloutStep.Assign, one is not BatchRolloutStep.RolloutComplete)
            )!;
        var (updated, total) = (groups.Sum(one => one.Updated), groups.Sum(one => one.Total));
        return BatchRolloutTracker.Line(
            BatchRolloutSummary.Registries,
            cluster,
            step,
            updated,
            total,
            (step as BatchRolloutStep.Assign)?.Nodes ?? []
        );
    }

    /// <summary>The canary trackers for the cluster's registry settings, and for each pool that has its own.</summary>
    /// <param name="credentials">The resourceVersion of <see cref="CredentialsSecret"/>; null if there is none.</param>
    public static IReadOnlyList<CanaryTracker> Trials(
        ControlPlane cluster,
        IEnumerable<NodePool> pools,
        IReadOnlyList<ControlPlaneNode> nodes,
        DateTimeOffset now,
        string? credentials
    ) =>
        [
            .. from own in pools.Select(pool => NodeImageRegistries.Write(pool.Spec.Registries)).Append(null)
            group own by IdOf(new NodeImageRegistries(cluster.Spec.Registries, own).Text, credentials) into same
            let wanted = same.Key
            let alike = nodes.Where(node => TakesTurns(node) && same.Contains(node.Spec.PoolRegistries, StringComparer.Ordinal)).ToArray()
            select CanaryTracker.OfSettings(BatchRolloutSummary.Registries, wanted, alike, nodes, cluster, now) with
            {
                Members = [.. alike.Select(node => RolloutRetry.SkipIfOff(Member(node, wanted, now), node, cluster))],
            },
        ];

    /// <summary>
    /// Whether a node may apply changed registry settings now. Normally the operator must list the node in status.rollouts. That is not
    /// required if the operator is of an earlier release, or if no operator runs: the new settings may be needed to pull its image.
    /// </summary>
    public static bool IsTurnOf(string node, ControlPlane cluster) =>
        BatchRolloutHold.OfPause(cluster) is null
        && cluster.Status is { Conditions.Count: > 0 } status
        && (
            !status.Conditions.Any(one => one is { Type: ConditionTypes.RolloutsComplete, Reason: not ConditionReasons.OperatorSilent })
            || (status.Rollouts ?? []).Any(line =>
                line.Name == BatchRolloutSummary.Registries
                && line.ObservedGeneration == cluster.Metadata.Generation
                && line.Changing.Contains(node, StringComparer.Ordinal)
            )
        );

    /// <summary>
    /// Whether a node's agent takes part in this rollout. An agent of an earlier release does not. RegistriesId alone does not tell,
    /// because a newer agent may have left it in the status before a downgrade.
    /// </summary>
    private static bool TakesTurns(ControlPlaneNode node) =>
        node is { Spec.Leave: not true, Status.RegistriesId: not null } && AgentLiveness.DiagnosticsOf(node) is not null;

    private static BatchRolloutNode Member(ControlPlaneNode node, string? wanted, DateTimeOffset now)
    {
        var (status, answers) = (node.Status!, AgentLiveness.IsObserved(node, now));
        var failure = status.FailedRegistriesId == wanted ? status.RegistryProblem : null;
        var given = failure is null ? status.RegistriesId : wanted;
        return new(node.Metadata.Name!, IsControlPlane: false, given, status.RegistriesId, answers, answers, failure)
        {
            IsSkipped = !answers,
        };
    }
}
