using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Reconstructs the key rotation status after the ControlPlane was deleted and recreated. The new object may have the annotation that
/// requested a rotation, but not the status that marked it done. The stored key set records which requests have run, and the control-plane
/// revisions record which keys were published.
/// </summary>
internal static class RotationStatusRecovery
{
    /// <summary>Whether the ControlPlane has lost its key rotation status: nodes report rotated keys, but its status lists none.</summary>
    public static bool HasForgotten(ControlPlane controlPlane, IEnumerable<ControlPlaneNode> nodes) =>
        controlPlane.Status?.Keys is null && nodes.Any(node => node.Status?.Keys is not null);

    /// <summary>
    /// Returns the completed key rotation to write back into the status of a recreated ControlPlane. It may be an object with no fields
    /// set, if only <c>status.keys</c> must be restored. Null if no status was lost, or a rotation still has to run.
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
            || RotationStrategies.All.Any(rotated => rotated.Of(signers).Phase != RotationPhase.Stable)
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
                    Step = RotationStepNames.Complete,
                    CompletedAt = now,
                }
                : null;
        }

        return HasForgotten(controlPlane, nodes) ? controlPlane.Status?.Rotation ?? new KeyRotationStatus() : null;
    }

    /// <summary>
    /// Returns the names of the keys that were ever rotated. They are read from the nodes' current and target revisions, which list only
    /// rotated keys. The nodes' status would not do, because it lists all keys.
    /// </summary>
    /// <param name="nodes">Every ControlPlaneNode.</param>
    /// <param name="keysOf">Looks up the keys in a revision by its number.</param>
    public static IEnumerable<string> PublishedKeys(IEnumerable<ControlPlaneNode> nodes, Func<long, ClusterKeysStatus?> keysOf) =>
        nodes
            .SelectMany(node => new[] { node.Spec.TargetRevision, node.Status?.CurrentRevision ?? 0 })
            .Distinct()
            .SelectMany(number => keysOf(number)?.Lines ?? [])
            .Select(rotated => rotated.Name);
}
