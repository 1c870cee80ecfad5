using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Machines.Pools;

/// <summary>Computes the reason and message of a NodePool's Applied condition. Pure.</summary>
internal static class NodePoolAppliedCondition
{
    private const int MostNamed = 5;
    private const string SettingsRemedy = "; no other node gets these settings (correct the pool)";
    private const string UpdateRemedy = $"correct the cause, and give the pool's annotation {PoolMachineConfig.Retry} a new value";

    /// <param name="pool">The pool and its nodes.</param>
    /// <param name="refusal">Why the API server rejects a node's labels or taints; null when it accepts them.</param>
    public static (string Reason, string Message) Of(PoolRollouts pool, string? refusal)
    {
        if (pool.Problems.Count > 0)
            return (PoolConditionReasons.Invalid, $"{string.Join(" ", pool.Problems)} Until then, its nodes keep what they have.");
        if (pool.MachineStep is BatchRolloutStep.RolloutFailed machine)
            return (PoolConditionReasons.MachineFailed, Explain(machine, SettingsRemedy));
        if (pool.Step is BatchRolloutStep.RolloutFailed kubelet)
            return (PoolConditionReasons.KubeletFailed, Explain(kubelet, SettingsRemedy));
        if (refusal is not null)
            return (PoolConditionReasons.MarksRefused, refusal);
        if (pool.Marks?.Step is BatchRolloutStep.RolloutFailed marks)
        {
            return (
                PoolConditionReasons.MarksFailed,
                Explain(marks, " (correct the pool, or run `cpctl rollout retry` when the cause is gone)")
            );
        }
        if (pool.Updates.Step is BatchRolloutStep.RolloutFailed update)
        {
            return (
                PoolConditionReasons.UpdateFailed,
                Explain(update, $"; it stays cordoned, and no other node is updated ({UpdateRemedy})")
            );
        }
        if (DrainProgress.Blocked(pool.Nodes) is { } blocked)
            return (PoolConditionReasons.DrainBlocked, blocked);
        if (pool.OpenStep is { } open)
            return (PoolConditionReasons.RollingOut, Some(pool.Nodes.Select(Progress)) ?? open.Reason);

        if (Some(pool.Nodes.SelectMany(node => (node.Status?.Machine?.Drift ?? []).Select(drift => On(node, drift)))) is { } drifted)
            return (PoolConditionReasons.Drifted, drifted);
        if (Some(pool.Nodes.Select(node => On(node, node.Status?.Machine?.Updates?.Problem))) is { } problems)
            return (PoolConditionReasons.UpdateCheckFailed, problems);

        return (PoolConditionReasons.AsExpected, Some(["every node has the pool's settings", pool.Updates.Waiting])!);
    }

    private static string Explain(BatchRolloutStep.RolloutFailed stop, string remedy) =>
        stop.HasNodeLeft ? stop.Reason : stop.Reason + remedy;

    private static string? On(ControlPlaneNode node, string? problem) => problem is null ? null : $"on {node.Metadata.Name}, {problem}";

    private static string? Progress(ControlPlaneNode node) =>
        DrainProgress.Of(node)
        ?? (
            node.Spec.Role == NodeRoles.ControlPlane
            && MachineConfigProgress.IsUnderWay(node)
            && node.Spec.AllowedRestart != MachineConfigProgress.Given(node)
                ? $"{node.Metadata.Name} waits: {DrainProgress.Gate}"
                : null
        );

    private static string? Some(IEnumerable<string?> clauses) =>
        string.Join("; ", clauses.OfType<string>().Take(MostNamed)) is { Length: > 0 } text ? text : null;
}
