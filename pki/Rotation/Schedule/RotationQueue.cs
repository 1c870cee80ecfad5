using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Schedule;

/// <summary>Selects the next rotation, in this order: the running one, a requested one, a required one, a scheduled one.</summary>
/// <param name="nodes">Every ControlPlaneNode.</param>
/// <param name="due">
/// The rotations that evictions (<see cref="EvictionRotations.DueAsync"/>) and <see cref="ChangedEncryption"/> require.
/// </param>
/// <param name="now">By the operator's clock.</param>
/// <param name="heldUp">
/// The rotation that cannot begin now, or null. Others overtake it, because they may be needed to lock out an evicted node.
/// </param>
internal sealed class RotationQueue(
    IReadOnlyCollection<ControlPlaneNode> nodes,
    IReadOnlyList<string> due,
    DateTimeOffset now,
    string? heldUp = null
)
{
    /// <summary>
    /// The longest sleep before the schedule is checked again, so that a wrong clock cannot put a rotation off for years.
    /// </summary>
    private static readonly TimeSpan MaxSleep = TimeSpan.FromHours(1);

    /// <summary>The running rotation; null when there is none.</summary>
    public static KeyRotationStatus? Running(ControlPlane controlPlane) =>
        controlPlane.Status?.Rotation is { CompletedAt: null } rotation ? rotation : null;

    public bool HasWork(ControlPlane controlPlane) =>
        RotationRequest.IsPending(controlPlane)
        || LostRotationStatus.HasForgotten(controlPlane, nodes)
        || NextByItself(controlPlane) is { } next && next.At <= now;

    /// <summary>How long to sleep unless a request arrives; null when nothing is scheduled.</summary>
    public TimeSpan? UntilNext(ControlPlane controlPlane) =>
        NextByItself(controlPlane) is { } next
            ? next.At - now is var left && left < MaxSleep
                ? left
                : MaxSleep
            : null;

    /// <summary>
    /// Returns the running rotation or the next one. A rotation that was published but never reported, because the operator died, is
    /// finished before any requested or due one.
    /// </summary>
    /// <param name="controlPlane">A ControlPlane with pending rotation work.</param>
    /// <param name="signers">The published signers.</param>
    public KeyRotationStatus Next(ControlPlane controlPlane, SignerSet signers)
    {
        if (Running(controlPlane) is { } running)
            return running;
        var last = RotationRequest.Of(controlPlane);
        var unfinished = RotatedKeys.All.FirstOrDefault(rotated => rotated.Of(signers).Phase != RotationPhase.Stable);

        // A restored ControlPlane may show no rotation while the keys are in the middle of one. The id is chosen so that a completed
        // request stays completed, and a pending one stays pending when another rotation overtakes it.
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
                Id = unfinished.Name == request.Name ? request.Id : $"resumed-{signers.Generation}",
                Name = unfinished.Name,
                Generation = BeganAt(signers, unfinished.Of(signers).Phase),
            };
    }

    /// <summary>
    /// The generation of the cluster's CAs and keys at which a rotation began. Each transition adds one generation, and only one rotation
    /// runs at a time.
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
