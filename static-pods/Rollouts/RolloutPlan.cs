using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides the next step of a rollout. Invariants: at most one serving node is between two revisions; a revision that failed on one node is
/// assigned to no other; deleting a revision never moves a node to an older one; an unreachable node delays only itself; a node begins only
/// if <see cref="DisruptionGate"/> currently allows it.
/// </summary>
internal static class RolloutPlan
{
    public static RolloutStep Next(RolloutState state)
    {
        var told = state.Nodes.Select(node => node.Target).Append(state.HighestReferenced).Max();
        if (state.Latest < told)
            return new RolloutStep.Wait($"revision {told} was deleted and has not been recreated yet");

        if (state.Latest == 0)
            return new RolloutStep.Wait("there is no revision yet");

        return Joining(state) ?? Failure(state) ?? Finished(state) ?? Obstacle(state) ?? state.UpdateDelay ?? Advance(state);
    }

    /// <summary>
    /// Assigns the latest known-good revision to a new node, which must not be the canary. Nothing restarts, so no gate applies.
    /// </summary>
    private static RolloutStep.SetTarget? Joining(RolloutState state)
    {
        var good = LatestGood(state);
        var waiting = state.Nodes.FirstOrDefault(node =>
            node.IsNew && (node.Target == 0 || node.Failed == node.Target) && good is { } revision && revision > node.Target
        );
        return waiting is null ? null : new(waiting.Name, good!.Value, $"{waiting.Name} joins with revision {good}");
    }

    private static long? LatestGood(RolloutState state)
    {
        var failed = state.Nodes.Select(node => node.Failed).ToHashSet();
        return state.Nodes.Where(node => !failed.Contains(node.LastGood)).Max(node => node.LastGood)
            ?? (failed.Contains(state.Latest) ? null : state.Latest);
    }

    /// <summary>
    /// Stops the rollout if the latest revision failed, unless it failed on a new node and works on others: that fault is the node's.
    /// </summary>
    private static RolloutStep.Stopped? Failure(RolloutState state)
    {
        var proved = state.Nodes.Any(node => node.LastGood == state.Latest);
        var failed = state.Nodes.FirstOrDefault(node =>
            node.Target == state.Latest && node.Failed == state.Latest && !(node.IsNew && proved)
        );
        return failed is null
            ? null
            : new(
                failed.Name,
                state.Latest,
                $"revision {state.Latest} failed on {failed.Name}: {failed.FailureReason ?? "no reason was given"}",
                failed.MissingImage
            );
    }

    private static RolloutStep? Finished(RolloutState state)
    {
        if (state.Outdated.Any())
            return null;

        var busy = state.Nodes.Where(node => node.IsBusy).ToArray();
        var working = busy.Where(node => !node.IsHeldUp).ToArray();
        return busy.Length == 0 ? new RolloutStep.Settled()
            : working.Length == 0 ? new RolloutStep.Wait($"{Unable(busy)}; revision {state.Latest} waits there")
            : new RolloutStep.Wait($"{Names(working)} applies revision {state.Latest}");
    }

    private static RolloutStep? Obstacle(RolloutState state)
    {
        if (state.Paused)
            return new RolloutStep.Paused($"the rollout is paused; {Names(state.Outdated)} would get revision {state.Latest} next");

        var told = state.Nodes.Where(node => !node.IsNew && node.Target == state.Latest).ToArray();
        if (told.FirstOrDefault(node => node.IsBusy && node.Reachable && !node.IsHeldUp) is { } busy)
            return new RolloutStep.Wait($"{busy.Name} applies revision {state.Latest}");

        // The node went silent while applying an unproven revision, so the revision may be the cause.
        var proved = told.Any(node => node.IsCommitted);
        if (!proved && told.FirstOrDefault(node => node.IsBusy && node.SawTarget && !node.IsHeldUp) is { } silent)
            return new RolloutStep.Wait($"{silent.Name} has not reported since it started to apply revision {state.Latest}");

        return told.FirstOrDefault(node => node.IsCommitted && node.Reachable && !node.Ready) is { } unready
            ? new RolloutStep.Wait($"{unready.Name} runs revision {state.Latest} but is not ready")
            : null;
    }

    private static RolloutStep Advance(RolloutState state)
    {
        // A node that is silent or has no kubelet gets its target when it returns. Otherwise it could start at any time, alongside another
        // node.
        var able = state.Outdated.Where(node => node.CanBegin).ToArray();
        if (able.Length == 0)
            return new RolloutStep.Wait($"{Unable(state.Outdated)}; revision {state.Latest} waits there");

        // A node that is applying an older revision is redirected to this one; no other node may start meanwhile.
        var underWay = able.Where(node => node.IsBusy).ToArray();
        if (underWay.Length > 1)
            return new RolloutStep.Wait($"{Names(underWay)} are applying older revisions; one of them was unreachable before");

        RolloutStep.Wait? refusal = null;
        foreach (var node in underWay.Length > 0 ? underWay : InOrder(able))
        {
            var claim = node.RolloutTo(state.Latest, state.RestartsEtcd(node));
            if (claim.StopsEtcd && state.LatestEtcd is { } release && !state.Gate.View.IsReadableBy(release))
            {
                return new RolloutStep.Wait(
                    $"{node.Name} waits for revision {state.Latest}: the members have not prepared their data for etcd {release} yet",
                    GateRule.DowngradePending
                );
            }

            var gate = DisruptionGate.Decide(state.Gate, claim);
            var reason = $"{node.Name} changes to revision {state.Latest}: {gate.Reason}";
            if (gate.IsAllowed)
                return new RolloutStep.SetTarget(node.Name, state.Latest, reason) { Claim = claim };

            refusal ??= new($"{node.Name} waits for revision {state.Latest}: {gate.Reason}", gate.Rule) { Claim = claim };
        }

        return refusal!;
    }

    private static IEnumerable<RolloutNode> InOrder(IEnumerable<RolloutNode> nodes) =>
        nodes.OrderByDescending(node => node.IsBroken).ThenBy(node => node.LeadsEtcd).ThenBy(node => node.Name, StringComparer.Ordinal);

    private static string Unable(IEnumerable<RolloutNode> nodes) =>
        string.Join(
            "; ",
            nodes
                .GroupBy(node => node.Reachable && node.IsObserved)
                .OrderBy(group => group.Key)
                .Select(group => group.Key ? $"the kubelet of {Names(group)} is down" : $"{Names(group)} cannot be reached")
        );

    private static string Names(IEnumerable<RolloutNode> nodes) =>
        string.Join(", ", nodes.Select(node => node.Name).Order(StringComparer.Ordinal));
}

/// <summary>What a rollout does next; the reason is shown to users.</summary>
public abstract record RolloutStep(string Reason)
{
    /// <summary>The request to disrupt a node that this step makes or waits on; null if it disrupts none.</summary>
    public Claim? Claim { get; init; }

    /// <summary>Every node runs the latest revision.</summary>
    public sealed record Settled() : RolloutStep("every node runs the latest revision");

    /// <summary>Assign a revision to one node.</summary>
    public sealed record SetTarget(string Node, long Revision, string Reason) : RolloutStep(Reason);

    /// <summary>Do nothing for now.</summary>
    /// <param name="Reason">A human-readable clause.</param>
    /// <param name="Refusal">The rule that refused, if the gate is the cause.</param>
    public sealed record Wait(string Reason, GateRule Refusal = GateRule.None) : RolloutStep(Reason);

    /// <summary>Do nothing until the user resumes the rollout, or until an automatic update may continue.</summary>
    /// <param name="Reason">A human-readable clause.</param>
    /// <param name="IsByUpdate">An automatic update is held, or outside its window.</param>
    public sealed record Paused(string Reason, bool IsByUpdate = false) : RolloutStep(Reason);

    /// <summary>The latest revision failed; do nothing until the user acts.</summary>
    public sealed record Stopped(string Node, long Revision, string Reason, string? MissingImage = null) : RolloutStep(Reason);
}
