using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Reconstructs the rotation status after the ControlPlane was deleted and recreated. The new object may carry the last request's
/// annotation without the status that marks it done. The signers record the request, and revisions record which keys were published.
/// </summary>
internal static class LostRotationStatus
{
    /// <summary>Whether nodes report rotated keys while the ControlPlane's status has none.</summary>
    public static bool HasForgotten(ControlPlane controlPlane, IEnumerable<ControlPlaneNode> nodes) =>
        controlPlane.Status?.Keys is null && nodes.Any(node => node.Status?.Keys is not null);

    /// <summary>
    /// Returns the completed rotation to restore in a recreated ControlPlane's status; it has no name when only the keys need reporting.
    /// Null when no status was lost, or a rotation must continue.
    /// </summary>
    public static KeyRotationStatus? Of(
        ControlPlane controlPlane,
        SignerSet signers,
        IEnumerable<ControlPlaneNode> nodes,
        DateTimeOffset now
    )
    {
        if (
            controlPlane.Status?.Rotation is { CompletedAt: null }
            || RotatedKeys.All.Any(rotated => rotated.Of(signers).Phase != RotationPhase.Stable)
        )
        {
            return null;
        }

        if (RotationRequest.IsPending(controlPlane) && RotationRequest.Of(controlPlane) is { } request)
        {
            return signers.HasBegun(request.Id)
                ? new KeyRotationStatus
                {
                    Id = request.Id,
                    Name = request.Name,
                    Step = RotationSteps.Complete,
                    CompletedAt = now,
                }
                : null;
        }

        return HasForgotten(controlPlane, nodes) ? controlPlane.Status?.Rotation ?? new KeyRotationStatus() : null;
    }

    /// <summary>
    /// The names of the keys listed in the nodes' revisions, which are those ever rotated. Agents' reports list all keys instead.
    /// </summary>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <param name="keysOf">The keys that a revision was made for.</param>
    public static IEnumerable<string> PublishedKeys(IEnumerable<ControlPlaneNode> nodes, Func<long, KeysStatus?> keysOf) =>
        nodes
            .SelectMany(node => new[] { node.Spec.TargetRevision, node.Status?.CurrentRevision ?? 0 })
            .Distinct()
            .SelectMany(number => keysOf(number)?.Lines ?? [])
            .Select(rotated => rotated.Name);
}
