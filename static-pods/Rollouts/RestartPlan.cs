using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Chooses the next restart, reboot or machine change. Invariants: two etcd restarts are never granted at the same time; none is granted
/// while a node applies a revision; etcd restarts only if the quorum gate currently allows it. Each agent checks the members again before
/// it acts. Pure.
/// </summary>
internal static class RestartPlan
{
    /// <returns>Null if no restart is requested.</returns>
    public static RestartDecision? Next(RolloutState state)
    {
        var asked = state.Nodes.Where(node => node.Restart is not null).ToArray();
        var waiting = asked
            .Where(node => !node.RestartIsAllowed)
            .OrderBy(node => node.Restart, StringComparer.Ordinal)
            .ThenBy(node => node.Name, StringComparer.Ordinal)
            .ToArray();
        if (waiting.Length == 0)
            return asked.Length == 0 ? null : new RestartDecision(null, $"{asked[0].Name} restarts the requested components");

        if (state.Nodes.FirstOrDefault(node => node is { IsNew: false, IsBusy: true, Reachable: true, IsHeldUp: false }) is { } busy)
            return new RestartDecision(null, $"the restart of {waiting[0].Name} waits: {busy.Name} applies revision {busy.Target}");

        RestartDecision? refusal = null;
        foreach (var node in waiting)
        {
            if (Objection(state, node) is not { } objection)
                return new RestartDecision(node.Name, $"{node.Name} restarts the requested components");

            refusal ??= new RestartDecision(null, $"the restart of {node.Name} waits: {objection}");
        }

        return refusal;
    }

    private static string? Objection(RolloutState state, RolloutNode node)
    {
        if (!node.Reachable)
            return "its agent does not report";

        // An unreachable node with a granted restart may begin at any time, which matters only if both restarts stop etcd.
        var others = state.Nodes.Where(other => other.Name != node.Name && other.RestartIsAllowed);
        if (others.FirstOrDefault(other => other.Reachable || (node.RestartStopsEtcd && other.RestartStopsEtcd)) is { } other)
            return $"{other.Name} restarts first";

        return node.RestartStopsEtcd && RolloutPlan.MayRestart(state, node) is { IsAllowed: false, Reason: var reason } ? reason : null;
    }
}

/// <summary>The node whose restart is granted now, or why none is.</summary>
/// <param name="Node">Null if no restart is granted.</param>
/// <param name="Reason">A human-readable clause.</param>
internal sealed record RestartDecision(string? Node, string Reason);
