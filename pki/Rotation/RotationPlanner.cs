using Cpctl.Api.Contract.Text;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Decides a key rotation's next step. It keeps two invariants: no key signs or encrypts before every node accepts it, and no key is
/// dropped while anything in use depends on it. They also hold for nodes that lag, are down or join meanwhile, because every admitted node
/// counts until it is removed, even if it does not report.
/// </summary>
internal static class RotationPlanner
{
    /// <param name="ring">The published active, next and retired keys.</param>
    /// <param name="nodes">
    /// All control-plane nodes and workers. Stale reports are safe: what they say about a key stays true within a rotation.
    /// </param>
    /// <param name="remaining">
    /// Uses of the retired key that nodes do not report, counted after every node switched to the active key.
    /// </param>
    internal static RotationStep Next(
        KeyRing ring,
        IReadOnlyCollection<NodeTrustState> nodes,
        IReadOnlyCollection<RetiredKeyUse> remaining
    ) =>
        ring.Phase switch
        {
            RotationPhase.Publishing => Publishing(ring, nodes),
            RotationPhase.Replacing => Replacing(ring, nodes, remaining),
            _ => new RotationStep.NoRotationInProgress(),
        };

    /// <summary>Returns the running rotation's step name for the status, and what the rotation waits for.</summary>
    /// <param name="ring">The published keys. If only the active key is left, the old one was dropped, though nodes may still lag.</param>
    /// <param name="nodes">Every node.</param>
    /// <param name="remaining">As for <see cref="Next"/>.</param>
    internal static (string Step, string? Waiting) Stage(
        KeyRing ring,
        IReadOnlyCollection<NodeTrustState> nodes,
        IReadOnlyCollection<RetiredKeyUse> remaining
    ) =>
        ring.Phase switch
        {
            RotationPhase.Publishing => (RotationStepNames.Trusting, Reason(Publishing(ring, nodes))),
            RotationPhase.Replacing => (RotationStepNames.Reissuing, Reason(Replacing(ring, nodes, remaining))),
            _ when Names(nodes.Where(node => !node.HasMovedTo(ring.Active) || node.Accepts!.Any(key => key != ring.Active)))
                    is { } behind => (RotationStepNames.Dropping, $"the old key is still trusted by {behind}"),
            _ => (RotationStepNames.Complete, null),
        };

    /// <summary>
    /// Delays the switch to the new key, so that consumers which don't report their state, such as pods, have time to load it.
    /// </summary>
    internal static RotationStep Settled(RotationStep next, string reason, DateTimeOffset end, DateTimeOffset now) =>
        next is RotationStep.ActivateNextKey && now < end ? new RotationStep.Wait($"{reason} until {ReadableTime.TimeOfDay(end)}") : next;

    /// <summary>Whether every node has stopped using the retired key, so that its remaining uses can only decrease.</summary>
    internal static bool HaveAllMoved(KeyRing ring, IReadOnlyCollection<NodeTrustState> nodes) =>
        ring.Phase == RotationPhase.Replacing && nodes.All(node => node.HasMovedTo(ring.Active));

    private static string? Reason(RotationStep step) =>
        step switch
        {
            RotationStep.Wait wait => wait.Reason,
            RotationStep.RewriteDataWithActiveKey replace => $"the old key is still needed for {replace.What}",
            _ => null,
        };

    private static RotationStep Publishing(KeyRing ring, IReadOnlyCollection<NodeTrustState> nodes) =>
        Names(nodes.Where(node => !node.IsReadyFor(ring.Next!))) is { } behind
            ? new RotationStep.Wait($"the next key is not accepted yet by {behind}")
            : new RotationStep.ActivateNextKey();

    private static RotationStep Replacing(
        KeyRing ring,
        IReadOnlyCollection<NodeTrustState> nodes,
        IReadOnlyCollection<RetiredKeyUse> remaining
    )
    {
        if (Names(nodes.Where(node => !node.HasMovedTo(ring.Active))) is { } behind)
            return new RotationStep.Wait($"the old key is still used by {behind}");

        // Check the retired key's remaining uses only now that all nodes have switched, because no new use can appear any more.
        var needed = remaining.Where(use => use.Key == ring.Retired).ToList();
        return needed.Find(use => use.CanBeReplaced) is { } kept ? new RotationStep.RewriteDataWithActiveKey(kept.What)
            : needed is [var first, ..] ? new RotationStep.Wait($"the old key is still needed for {first.What}")
            : new RotationStep.DropRetiredKey();
    }

    private static string? Names(IEnumerable<NodeTrustState> nodes)
    {
        var names = nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        return names.Count == 0 ? null : NameList.Of(names);
    }
}
