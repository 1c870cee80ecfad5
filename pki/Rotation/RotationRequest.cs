using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Pki.Rotation.Provided;

namespace Cpctl.Pki.Rotation;

/// <summary>A user's rotation request, stored in an annotation of the ControlPlane.</summary>
/// <param name="Name">One of <see cref="RotationName"/>.</param>
/// <param name="Id">Never used twice: each request is carried out once.</param>
/// <param name="Fingerprint">
/// The fingerprint of a user-supplied CA, so that write access to its Secret (<see cref="UserSuppliedCaSecret"/>) is not enough to swap
/// the CA. Null when cpctl generates the key; empty if an older cpctl, which sent no fingerprint, submitted the request.
/// </param>
public sealed record RotationRequest(string Name, string Id, string? Fingerprint = null)
{
    private const string Provided = "brought";

    public bool IsProvided => Fingerprint is not null;

    /// <returns>Null when the ControlPlane requests no rotation, or the request names an unknown CA or key.</returns>
    public static RotationRequest? Of(ControlPlane controlPlane) =>
        controlPlane.Metadata.Annotations?.GetValueOrDefault(WellKnownNames.RotateAnnotation)?.Split('/')
            is [var name, { Length: > 0 } id, .. var rest]
        && RotationName.All.Contains(name, StringComparer.Ordinal)
        && (rest is [] || (rest is [Provided] or [Provided, { Length: > 0 }] && RotationName.Authority(name) is not null))
            ? new RotationRequest(
                name,
                id,
                rest switch
                {
                    [] => null,
                    [_, var fingerprint] => fingerprint,
                    _ => "",
                }
            )
            : null;

    /// <summary>Whether a key rotation is running or has been requested.</summary>
    public static bool IsPending(ControlPlane controlPlane) =>
        controlPlane.Status?.Rotation is { CompletedAt: null }
        || (Of(controlPlane) is { } request && request.Id != controlPlane.Status?.Rotation?.Id);

    /// <summary>
    /// Whether this is a rotation of the etcd CA in a two-member cluster that does not allow an outage. Neither member could restart
    /// without losing quorum, so the rotation would wait forever and block all other rotations.
    /// </summary>
    public static bool WouldNeverEnd(string name, ControlPlane controlPlane, int members) =>
        name == RotationName.Etcd && members == 2 && !controlPlane.Spec.Rollout.AllowOutage;

    /// <summary>Creates a request whose id is derived from the time.</summary>
    /// <param name="moment">The current time.</param>
    /// <param name="name">What to rotate.</param>
    /// <param name="fingerprint">The fingerprint of a user-supplied CA; null when cpctl generates the key.</param>
    public static RotationRequest At(DateTimeOffset moment, string name, string? fingerprint) =>
        new(name, CompactTime.Milliseconds(moment), fingerprint);

    /// <summary>
    /// Returns a merge patch that submits the request. It fails with a conflict if the ControlPlane changed since it was read.
    /// </summary>
    /// <param name="controlPlane">The ControlPlane as it was read.</param>
    public JsonObject PatchOf(ControlPlane controlPlane) =>
        new()
        {
            ["metadata"] = new JsonObject
            {
                ["resourceVersion"] = controlPlane.Metadata.ResourceVersion,
                ["annotations"] = new JsonObject { [WellKnownNames.RotateAnnotation] = ToString() },
            },
        };

    public override string ToString() =>
        Fingerprint switch
        {
            null => $"{Name}/{Id}",
            "" => $"{Name}/{Id}/{Provided}",
            _ => $"{Name}/{Id}/{Provided}/{Fingerprint}",
        };
}
