using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Schedule;

/// <summary>
/// Selects the key rotation to work on. A running rotation comes first, then a user's request, then rotations required by a node's eviction
/// or changed encryption settings, then scheduled rotations.
/// </summary>
/// <param name="nodes">Every ControlPlaneNode.</param>
/// <param name="due">
/// The rotations that evictions (<see cref="PostEvictionRotations.DueAsync"/>) and <see cref="EncryptionConfigChangeDetector"/> require.
/// </param>
/// <param name="now">By the operator's clock.</param>
/// <param name="heldUp">
/// The name of a rotation that is blocked, or null. Other rotations run before it, because they may be needed to lock out an evicted node.
/// </param>
internal sealed class NextRotationSelector(
    IReadOnlyCollection<ControlPlaneNode> nodes,
    IReadOnlyList<string> due,
    DateTimeOffset now,
    string? heldUp = null
)
{
    /// <summary>The longest sleep before the schedule is checked again, so that a wrong clock can't delay a rotation for years.</summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromHours(1);

    /// <summary>The running rotation; null when there is none.</summary>
    public static KeyRotationStatus? Running(ControlPlane controlPlane) =>
        controlPlane.Status?.Rotation is { CompletedAt: null } rotation ? rotation : null;

    public bool HasWork(ControlPlane controlPlane) =>
        RotationRequest.IsPending(controlPlane)
        || RotationStatusRecovery.HasForgotten(controlPlane, nodes)
        || NextByItself(controlPlane) is { } next && next.At <= now;

    /// <summary>
    /// Returns the time until the next automatic key rotation is due, capped at <c>MaxSleep</c>; null if none is scheduled.
    /// </summary>
    public TimeSpan? UntilNext(ControlPlane controlPlane) =>
        NextByItself(controlPlane) is { } next
            ? next.At - now is var left && left < MaxSleep
                ? left
                : MaxSleep
            : null;

    /// <summary>
    /// Returns the running key rotation, or else the rotation to start. If an operator changed the keys and died before writing the status,
    /// that unfinished rotation comes first.
    /// </summary>
    /// <param name="controlPlane">A ControlPlane with pending rotation work.</param>
    /// <param name="signers">The cluster's published CAs and keys.</param>
    public KeyRotationStatus Next(ControlPlane controlPlane, SignerSet signers)
    {
        if (Running(controlPlane) is { } running)
            return running;
        var last = RotationRequest.Of(controlPlane);
        var unfinished = RotationStrategies.All.FirstOrDefault(rotated => rotated.Of(signers).Phase != RotationPhase.Stable);

        // The keys may be mid-rotation although a restored ControlPlane shows no rotation. A user's request counts as done once the status
        // has its id. So an automatic rotation reuses the id of a completed request, but never takes the id of a pending request.
        var byItself = NextByItself(controlPlane);
        var isAsked = last is not null && RotationRequest.IsPending(controlPlane);
        var request =
            !isAsked ? new RotationRequest(byItself?.Name ?? unfinished!.Name, last?.Id ?? "scheduled")
            : last!.Name == heldUp && byItself?.At <= now ? new RotationRequest(byItself.Name, $"scheduled-{signers.Generation}")
            : last;
        return unfinished is null
            ? new KeyRotationStatus
            {
                Id = request.Id,
                Name = request.Name,
                Generation = signers.Generation,
            }
            : new KeyRotationStatus
            {
                // The rotation that drops retired kubeadm keys (generation 0) must not use a user's request id and so mark it as done.
                Id =
                    unfinished.Name == request.Name && !(isAsked && signers.Generation == 0) ? request.Id : $"resumed-{signers.Generation}",
                Name = unfinished.Name,
                Generation = BeganAt(signers, unfinished.Of(signers).Phase),
            };
    }

    /// <summary>
    /// Computes the generation (change counter) that the cluster's keys had when the running rotation began. Each phase so far has added
    /// one generation, and only one rotation runs at a time.
    /// </summary>
    private static long BeganAt(SignerSet signers, RotationPhase phase) => signers.Generation - (phase == RotationPhase.Publishing ? 1 : 2);

    private ScheduledRotation? NextByItself(ControlPlane controlPlane)
    {
        var members = nodes.Count(node => node.Spec.Role == NodeRoles.ControlPlane);
        return due.FirstOrDefault(name => name != heldUp && !RotationRequest.WouldNeverEnd(name, controlPlane, members)) is { } name
            ? new ScheduledRotation(name, DateTimeOffset.MinValue)
            : RotationSchedule.Next(controlPlane, members, heldUp);
    }
}
