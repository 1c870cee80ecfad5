using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides which nodes get a change next, for every change that reaches more than one node. Invariants: no node begins while the rollout is
/// paused or blocked; no other node changes until the first node runs the settings and is ready; at most maxUnavailable nodes change at
/// once; settings that failed on one node go to no other; an offline node blocks no other. Control-plane nodes that get the change through
/// a revision are all assigned first, because the revision's rollout takes them one at a time anyway. New workers run few pods, so they all
/// get their first settings at once, regardless of maxUnavailable, when those work on another node. Pure.
/// </summary>
public static class BatchRolloutPlanner
{
    private const int DefaultShare = 10;

    /// <summary>How many of these nodes may change at once: spec.rollout.maxUnavailable, or else a tenth.</summary>
    public static int BatchOf(RolloutSpec rollout, int nodes) => rollout.MaxUnavailable ?? Math.Max(1, nodes / DefaultShare);

    /// <param name="wanted">Id of the settings; null for none.</param>
    /// <param name="maxUnavailable">How many nodes may be unavailable at once.</param>
    /// <param name="hold">The step to return while the rollout is held (<see cref="BatchRolloutHold"/>); null if it is not.</param>
    /// <param name="members">Every node that the change is for.</param>
    public static BatchRolloutStep Next(string? wanted, int maxUnavailable, BatchRolloutStep? hold, IReadOnlyList<BatchRolloutNode> members)
    {
        var outdated = members.Where(node => node.Given != wanted).ToArray();
        var given = members.Where(node => node.Given == wanted).ToArray();
        if (given.FirstOrDefault(node => node.Runs != wanted && node.Failure is not null) is { } failed)
        {
            return new BatchRolloutStep.RolloutFailed($"{failed.Name} went back to its previous settings: {failed.Failure}")
            {
                Subjects = [failed],
            };
        }

        if (outdated.Length == 0 && given.All(node => node.Has(wanted)))
            return new BatchRolloutStep.RolloutComplete();
        if (hold is not null && outdated.Length > 0)
            return hold as BatchRolloutStep.RolloutFailed ?? hold with { Reason = $"{hold.Reason}; {Names(outdated)} would change next" };
        if (outdated.Where(node => node.IsControlPlane).ToArray() is { Length: > 0 } controlPlane)
            return Give(controlPlane);
        var busy = given.Where(node => !node.IsSkipped && (!node.Has(wanted) || !node.IsReady)).ToArray();
        var isProved = given.Any(node => node.Has(wanted) && node.IsReady);
        if (busy.Where(node => node.IsControlPlane && (node.IsReady || !isProved)).ToArray() is { Length: > 0 } first)
            return new BatchRolloutStep.RolloutWaiting($"{Names(first)} changes first");

        var hasWorker = given.Any(node => !node.IsControlPlane && node.Has(wanted) && node.IsReady);

        // Update all new workers at once, unless a node is being drained: a step that omitted that node would cancel its drain.
        if (hasWorker && !outdated.Any(node => node.IsCordoned) && outdated.Where(AwaitsFirstSettings).ToArray() is { Length: > 0 } joined)
            return Give(joined);

        busy = [.. busy.Union(members.Where(node => node.IsOccupied && node.Given == node.Runs))];
        var room = (hasWorker ? maxUnavailable : 1) - busy.Count(node => !node.IsControlPlane);

        // Order: first the nodes that failed with earlier settings or have not finished them, because those settings may be the fault. Last
        // come nodes that are not Ready although their settings worked: they may have another fault, and would block the rollout. A failed
        // node that is offline is skipped.
        var able = outdated
            .Except(busy)
            .Where(node => !node.IsSkipped && (node.IsReady || node.Answers || (node.Given != node.Runs && node.Failure is null)))
            .OrderBy(node => node.Rank)
            .ThenByDescending(node => node.Given != node.Runs)
            .ThenByDescending(node => node.IsCordoned)
            .ThenByDescending(node => node.IsReady)
            .ThenBy(node => node.Name, StringComparer.Ordinal)
            .ToArray();
        return room > 0 && able.Length > 0 ? Give(able.Take(room)) with { Subjects = able }
            : busy.Length > 0 ? new BatchRolloutStep.RolloutWaiting($"{Names(busy)} changes, or is not Ready") { Subjects = busy }
            : new BatchRolloutStep.RolloutWaiting(
                $"{Names(members.Where(node => !node.Has(wanted)))} is not Ready, and changes when it is"
            );
    }

    private static bool AwaitsFirstSettings(BatchRolloutNode node) =>
        node is { IsNew: true, Given: null or AssignedMachineConfig.NoneId, Answers: true, IsOccupied: false, IsSkipped: false };

    private static BatchRolloutStep.Assign Give(IEnumerable<BatchRolloutNode> nodes) =>
        new([.. nodes.Select(node => node.Name).Order(StringComparer.Ordinal)]);

    private static string Names(IEnumerable<BatchRolloutNode> nodes) =>
        NameList.Of(nodes.Select(node => node.Name).Order(StringComparer.Ordinal));
}
