using System.Globalization;
using Cpctl.Etcd.Membership;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides the next step of a revision's rollout, one node at a time. It adds three rules to <see cref="BatchRolloutPlanner"/>: a joining
/// node gets a revision that is known to work; deleting a revision never moves a node to an older one; a node is updated only
/// if <see cref="DisruptionGate"/> currently allows it. Pure.
/// </summary>
internal static class RolloutPlanner
{
    public static RolloutStep Next(RolloutPlannerInputs state)
    {
        var told = state.Nodes.Select(node => node.Target).Append(state.HighestReferenced).Max();
        if (state.Latest < told)
            return new RolloutStep.Wait($"revision {told} was deleted and has not been recreated yet");

        if (state.Latest == 0)
            return new RolloutStep.Wait("there is no revision yet");

        var step = Wave(state);
        if (!AwaitsCanary(state, step) && Joining(state) is { } joining)
            return joining;

        return step is RolloutStep.SetNodeTargetRevision ? Withdrawal(state) ?? step : step;
    }

    /// <summary>
    /// Whether a canary is trying the latest revision, or is about to. New nodes wait for the result: they may lack an older revision's
    /// images, and catching up may restart etcd, which two voters refuse. They do not wait if they may be replacing a node that is down.
    /// </summary>
    private static bool AwaitsCanary(RolloutPlannerInputs state, RolloutStep step)
    {
        var serving = state.Nodes.Where(node => node is { IsNew: false, IsLeaving: false }).ToList();
        return serving.TrueForAll(node => node.LastGood != state.Latest && (node.Reachable || serving.Count == 1))
            && (
                step is RolloutStep.SetNodeTargetRevision
                || serving.Exists(node => node is { IsBusy: true, IsHeldUp: false } && node.Target == state.Latest)
            );
    }

    /// <summary>
    /// Resets the target of a node that went silent before it saw an untested revision, so that another node can be the only canary.
    /// Otherwise the silent node would apply the revision when it returns, even if the revision has failed elsewhere meanwhile.
    /// </summary>
    private static RolloutStep.SetNodeTargetRevision? Withdrawal(RolloutPlannerInputs state) =>
        state.Nodes.FirstOrDefault(node =>
            node is { IsNew: false, IsBusy: true, Reachable: false, SawTarget: false }
            && node.Target > node.LastGood
            && !state.Nodes.Any(other => other.LastGood >= node.Target)
        )
            is { LastGood: { } good } silent
            ? new(silent.Name, good, $"{silent.Name} stays at revision {good}: it cannot be reached, and has not begun {silent.Target}")
            : null;

    /// <summary>
    /// Assigns the latest known-good revision to a new node, which must not be the canary. Nothing restarts, so no permission to disrupt
    /// the node is needed.
    /// </summary>
    private static RolloutStep.SetNodeTargetRevision? Joining(RolloutPlannerInputs state)
    {
        var good = LatestGood(state);
        var waiting = state.Nodes.FirstOrDefault(node =>
            node.IsNew && (node.Target == 0 || node.Failed == node.Target) && good is { } revision && revision > node.Target
        );
        return waiting is null ? null : new(waiting.Name, good!.Value, $"{waiting.Name} joins with revision {good}");
    }

    private static long? LatestGood(RolloutPlannerInputs state)
    {
        var failed = state.Nodes.Select(node => node.Failed).ToHashSet();

        // If a failed canary was removed, pick the oldest of the nodes' last good revisions: a newer one may be the one that failed.
        var serving = state.Nodes.Where(node => node is { Reachable: true, Target: > 0 });
        if (state.Trial?.Failed is not null && serving.Min(node => node.LastGood) is { } earlier)
            return earlier;
        return state.Nodes.Where(node => !failed.Contains(node.LastGood)).Max(node => node.LastGood)
            ?? (failed.Contains(state.Latest) ? null : state.Latest);
    }

    private static RolloutStep Wave(RolloutPlannerInputs state)
    {
        var (latest, hold) = (state.Latest, state.Paused ? BatchRolloutHold.Pause : null);
        if (state.Trial?.Failed is { } left && state.Outdated.Any())
            return new RolloutStep.Stopped(left.Node, latest, $"revision {latest} {CanaryTracker.Describe(left)}");

        var step = BatchRolloutPlanner.Next(Id(latest), 1, hold, [.. state.Nodes.Select(node => Member(node, state))]);
        RolloutNode[] nodes = [.. step.Subjects.Select(member => state.Nodes.First(node => node.Name == member.Name))];
        return step switch
        {
            BatchRolloutStep.RolloutComplete => new RolloutStep.Settled(),
            BatchRolloutStep.RolloutFailed { Subjects: [var failed] } => new RolloutStep.Stopped(
                failed.Name,
                latest,
                $"revision {latest} failed on {failed.Name}: {failed.Failure}",
                nodes[0].MissingImage
            ),
            BatchRolloutStep.RolloutPaused => new RolloutStep.Paused(
                $"{BatchRolloutHold.Pause.Reason}; {Names(state.Outdated)} would get revision {latest} next"
            ),
            BatchRolloutStep.Assign when FailedCanary(state) is { } canary && !Array.Exists(nodes, node => node.IsBusy) => canary.CanBegin
                ? state.UpdateDelay ?? Advance(state, [canary])
                : new RolloutStep.Wait(Unable([canary], latest)),
            BatchRolloutStep.Assign => state.UpdateDelay ?? Advance(state, nodes),
            _ when !state.Outdated.Any() => new RolloutStep.Wait(Finishing([.. state.Nodes.Where(node => node.IsBusy)], latest)),
            _ when nodes.MaxBy(node => (node.IsBusy, node.Reachable)) is { } awaited => new RolloutStep.Wait(Awaiting(awaited)),
            _ => state.UpdateDelay ?? new RolloutStep.Wait(Unable(state.Outdated, latest)),
        };
    }

    /// <summary>
    /// The canary node that failed or stopped answering with an earlier revision of the same change. The latest revision differs only in
    /// details such as rotated keys, so it would probably fail too, and only this node may try it.
    /// </summary>
    private static RolloutNode? FailedCanary(RolloutPlannerInputs state) =>
        state.Outdated.FirstOrDefault(node =>
            state.Trial?.IsCanary(node.Name) == true
            && (node.Failed == node.Target || node is { IsBusy: true, IsHeldUp: false, Reachable: false, SawTarget: true })
        );

    private static BatchRolloutNode Member(RolloutNode node, RolloutPlannerInputs state)
    {
        // If a revision works on other nodes, its failure on a joining node is that node's fault and does not stop the rollout.
        var isProved = state.Nodes.Any(other => other.LastGood == state.Latest);
        var hasFailed = node.Target == state.Latest && node.Failed == state.Latest && !(node.IsNew && isProved);
        var given = Id(node.IsNew ? state.Latest : node.Target);
        var failure = hasFailed ? node.FailureReason ?? "no reason was given" : null;

        // Wait for a node that stopped answering while it applied a revision that no node runs yet: the revision may be the cause. Skip a
        // silent node that has not begun. If it were assigned the revision now, it could return and start alongside another node.
        var isAwaited = node.IsBusy ? !node.IsHeldUp && (node.Reachable || (node.SawTarget && !isProved)) : node.Reachable;
        return new(node.Name, IsControlPlane: false, given, node.IsBusy || hasFailed ? null : given, node.Ready, node.Reachable, failure)
        {
            IsSkipped = node.IsNew || !(node.Target == state.Latest ? isAwaited : node.CanBegin),
            Rank = (node.IsBroken ? 0 : 2) + (node.LeadsEtcd ? 1 : 0),
        };
    }

    /// <summary>Assigns the latest revision to the first of these nodes that may be disrupted now; returns a wait if none may.</summary>
    private static RolloutStep Advance(RolloutPlannerInputs state, RolloutNode[] able)
    {
        // A node that is applying an older revision is redirected to the latest one; no other node may start meanwhile.
        var underWay = able.Where(node => node.IsBusy).ToArray();
        if (underWay.Length > 1)
            return new RolloutStep.Wait($"{Names(underWay)} are applying older revisions; one of them was unreachable before");

        RolloutStep.Wait? refusal = null;
        foreach (var node in underWay.Length > 0 ? underWay : able)
        {
            var claim = node.RolloutTo(state.Latest, state.RestartsEtcd(node));
            if (claim.StopsEtcd && state.LatestEtcd is { } release && !state.Gate.View.IsReadableBy(release))
            {
                return new RolloutStep.Wait(
                    $"{node.Name} waits for revision {state.Latest}: the members have not prepared their data for etcd {release} yet",
                    DisruptionBlocker.DowngradePending
                );
            }

            var gate = DisruptionGate.Decide(state.Gate, claim);
            var reason = $"{node.Name} changes to revision {state.Latest}: {gate.Reason}";
            if (gate.IsAllowed)
                return new RolloutStep.SetNodeTargetRevision(node.Name, state.Latest, reason) { Claim = claim };

            refusal ??= new($"{node.Name} waits for revision {state.Latest}: {gate.Reason}", gate.Rule) { Claim = claim };
        }

        return refusal!;
    }

    private static string Id(long revision) => revision.ToString(CultureInfo.InvariantCulture);

    private static string Finishing(RolloutNode[] busy, long revision) =>
        busy.Where(node => !node.IsHeldUp).ToArray() is { Length: > 0 } working
            ? $"{Names(working)} applies revision {revision}"
            : Unable(busy, revision);

    private static string Awaiting(RolloutNode node) =>
        !node.IsBusy ? $"{node.Name} runs revision {node.Target} but is not ready"
        : node.Reachable ? $"{node.Name} applies revision {node.Target}"
        : $"{node.Name} has not reported since it started to apply revision {node.Target}";

    private static string Unable(IEnumerable<RolloutNode> nodes, long revision) =>
        string.Join(
            "; ",
            nodes
                .GroupBy(node => node.Reachable && node.IsObserved)
                .OrderBy(group => group.Key)
                .Select(group => group.Key ? $"the kubelet of {Names(group)} is down" : $"{Names(group)} cannot be reached")
                .Append($"revision {revision} waits there")
        );

    private static string Names(IEnumerable<RolloutNode> nodes) =>
        string.Join(", ", nodes.Select(node => node.Name).Order(StringComparer.Ordinal));
}

/// <summary>What a rollout does next; the reason is shown to users.</summary>
public closed record RolloutStep(string Reason)
{
    /// <summary>The request for permission to disrupt a node that this rollout step needs; null if the step disrupts no node.</summary>
    public DisruptionRequest? Claim { get; init; }

    /// <summary>The Progressing reason while the upgrade waits for its rehearsal (<see cref="RehearsalHold"/>); otherwise null.</summary>
    public string? RehearsalReason { get; init; }

    public sealed record Settled() : RolloutStep("every node runs the latest revision");

    public sealed record SetNodeTargetRevision(string Node, long Revision, string Reason) : RolloutStep(Reason);

    /// <summary>The rollout waits, and updates no further node for now.</summary>
    /// <param name="Reason">Why the rollout waits, as shown to users.</param>
    /// <param name="Refusal">The safety rule that forbids disrupting the next node, if that is the cause.</param>
    public sealed record Wait(string Reason, DisruptionBlocker Refusal = DisruptionBlocker.None) : RolloutStep(Reason)
    {
        /// <summary>The backup that an upgrade waits for; null for any other wait.</summary>
        public string? Backup { get; init; }
    }

    /// <summary>Do nothing until the user resumes the rollout, or until an automatic update may continue.</summary>
    /// <param name="Reason">Why the rollout is paused, as shown to users.</param>
    /// <param name="IsByUpdate">Whether the cause is an automatic update that is on hold or outside its maintenance window.</param>
    public sealed record Paused(string Reason, bool IsByUpdate = false) : RolloutStep(Reason);

    /// <summary>The latest revision failed; do nothing until the user acts.</summary>
    public sealed record Stopped(string Node, long Revision, string Reason, string? MissingImage = null) : RolloutStep(Reason);
}
