using Cpctl.Api.Contract.Text;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Decides which nodes of a pool get its settings next. Invariants: no other worker changes until the first runs the settings and is Ready;
/// no more change at once than the pool allows; settings that failed on one node go to no other; a node that is off delays only itself.
/// Control-plane nodes are assigned first and together, because the rollout updates them one at a time.
/// </summary>
internal static class PoolPlan
{
    /// <param name="wanted">Id of the pool's settings; null for none.</param>
    /// <param name="maxUnavailable">How many workers may be unavailable at once.</param>
    /// <param name="isPaused">Whether the rollout is paused.</param>
    /// <param name="members">Every node of the pool.</param>
    public static PoolStep Next(string? wanted, int maxUnavailable, bool isPaused, IReadOnlyList<PoolMember> members)
    {
        var outdated = members.Where(node => node.Given != wanted).ToArray();
        var given = members.Where(node => node.Given == wanted).ToArray();
        if (given.FirstOrDefault(node => node.Runs != wanted && node.Failure is not null) is { } failed)
            return new PoolStep.Stopped($"{failed.Name} went back to its previous settings: {failed.Failure}");

        if (outdated.Length == 0 && given.All(node => node.Has(wanted)))
            return new PoolStep.Settled();
        if (isPaused && outdated.Length > 0)
            return new PoolStep.Wait($"the rollout is paused; {Names(outdated)} would change next");
        if (outdated.Where(node => node.IsControlPlane).ToArray() is { Length: > 0 } controlPlane)
            return Give(controlPlane);
        var busy = given.Where(node => !node.Has(wanted) || !node.IsReady).ToArray();
        var isProved = given.Any(node => node.Has(wanted) && node.IsReady);
        if (busy.Where(node => node.IsControlPlane && (node.IsReady || !isProved)).ToArray() is { Length: > 0 } first)
            return new PoolStep.Wait($"{Names(first)} changes first");

        var hasWorker = given.Any(node => !node.IsControlPlane && node.Has(wanted) && node.IsReady);
        var room = (hasWorker ? maxUnavailable : 1) - busy.Count(node => !node.IsControlPlane);

        // Nodes that failed or have not finished earlier settings go first, because those may be why they are not Ready. Unready nodes with
        // proved settings go last: they may have another fault and would block the others.
        var able = outdated
            .Where(node => node.IsReady || node.Answers || node.Given != node.Runs)
            .OrderByDescending(node => node.Given != node.Runs)
            .ThenByDescending(node => node.IsCordoned)
            .ThenByDescending(node => node.IsReady)
            .ThenBy(node => node.Name, StringComparer.Ordinal)
            .ToArray();
        return room > 0 && able.Length > 0 ? Give(able.Take(room))
            : busy.Length > 0 ? new PoolStep.Wait($"{Names(busy)} changes, or is not Ready")
            : new PoolStep.Wait($"{Names(outdated)} is not Ready, and changes when it is");
    }

    private static PoolStep.Give Give(IEnumerable<PoolMember> nodes) =>
        new([.. nodes.Select(node => node.Name).Order(StringComparer.Ordinal)]);

    private static string Names(IEnumerable<PoolMember> nodes) =>
        FewNames.Of(nodes.Select(node => node.Name).Order(StringComparer.Ordinal));
}
