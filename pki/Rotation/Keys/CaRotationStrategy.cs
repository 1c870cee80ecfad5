using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

/// <summary>The rotation of a CA and the certificates that it signs.</summary>
internal sealed class CaRotationStrategy(string name, CaKind kind) : KeyRotationStrategy(name, $"{name} CA")
{
    internal CaKind Kind { get; } = kind;

    internal override KeyRing Of(SignerSet signers)
    {
        var ring = signers[Kind];
        return new KeyRing(ring.Active.Fingerprint, ring.Next?.Fingerprint, ring.Retired is [var retired, ..] ? retired.Fingerprint : null);
    }

    internal override SignerSet Publish(SignerSet signers, PkiSettings settings, TimeProvider time) =>
        Publish(signers, CaKeyPair.Create(Kind, settings.KeyAlgorithm, settings.AuthorityValidity, time));

    internal SignerSet Publish(SignerSet signers, CaKeyPair next)
    {
        _ = Of(signers).Publish(next.Fingerprint);
        return signers.With(Kind, new CaKeyRing { Active = signers[Kind].Active, Next = next });
    }

    internal override SignerSet Activate(SignerSet signers)
    {
        _ = Of(signers).Activate();
        return signers.With(Kind, new CaKeyRing { Active = signers[Kind].Next!, Retired = [signers[Kind].Active] });
    }

    internal override SignerSet Drop(SignerSet signers)
    {
        _ = Of(signers).Drop();
        return signers.With(Kind, new CaKeyRing { Active = signers[Kind].Active });
    }

    internal override NodeTrustState TrustOf(ControlPlaneNode node, KeyRing ring, Func<long, ClusterKeysStatus?> keysOf) =>
        TrustStateReader.OfCertificates(node, Name, ring, keysOf);

    internal override string Sentence(string step) =>
        step switch
        {
            RotationStepNames.Trusting => $"a new {Title} is published; every node starts to trust it beside the old one",
            RotationStepNames.Reissuing =>
                $"every node trusts the new {Title}; it signs from now on, and certificates of the old one are issued again",
            RotationStepNames.Dropping => $"no certificate of the old {Title} is in use; every node stops trusting it",
            _ => $"the {Title} was rotated; no node trusts the old one",
        };
}
