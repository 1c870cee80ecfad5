using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>The inputs of one reconcile of a rotation.</summary>
/// <param name="ControlPlane">The current ControlPlane.</param>
/// <param name="Rotation">The rotation that is carried out.</param>
/// <param name="Signers">The published CAs and keys.</param>
/// <param name="KeyRing">The active, next and retired keys of the kind that is rotated.</param>
internal sealed record RotationContext(ControlPlane ControlPlane, KeyRotationStatus Rotation, SignerSet Signers, KeyRing KeyRing);
