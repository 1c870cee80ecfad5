using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

/// <summary>The rotation of the service-account signing key, which is identified by the SHA-256 of its public key.</summary>
internal sealed class ServiceAccountRotationStrategy() : KeyRotationStrategy(RotationName.ServiceAccount, "service-account key")
{
    internal override KeyRing Of(SignerSet signers)
    {
        var keys = signers.ServiceAccounts;
        return new KeyRing(
            keys.Active.PublicKeyFingerprint,
            keys.Next?.PublicKeyFingerprint,
            keys.RetiredPublicKeys is [var retired, ..] ? Fingerprint(retired) : null
        );
    }

    internal override SignerSet Publish(SignerSet signers, PkiSettings settings, TimeProvider time)
    {
        var next = PrivateKey.Create(settings.KeyAlgorithm);
        _ = Of(signers).Publish(next.PublicKeyFingerprint);
        return signers.With(new ServiceAccountKeys { Active = signers.ServiceAccounts.Active, Next = next });
    }

    internal override SignerSet Activate(SignerSet signers)
    {
        _ = Of(signers).Activate();
        return signers.With(
            new ServiceAccountKeys
            {
                Active = signers.ServiceAccounts.Next!,
                RetiredPublicKeys = [signers.ServiceAccounts.Active.PublicKeyPem()],
            }
        );
    }

    internal override SignerSet Drop(SignerSet signers)
    {
        _ = Of(signers).Drop();
        return signers.With(new ServiceAccountKeys { Active = signers.ServiceAccounts.Active });
    }

    internal override string Sentence(string step) =>
        step switch
        {
            RotationStepNames.Trusting =>
                $"a new {Title} is published; every API server starts to accept its tokens beside those of the old one",
            RotationStepNames.Reissuing => $"every API server accepts tokens of the new {Title}; "
                + "it signs from now on, and tokens of the old one expire or are signed again",
            RotationStepNames.Dropping => $"no token of the old {Title} is in use; every API server stops accepting them",
            _ => $"the {Title} was rotated; no API server accepts tokens of the old one",
        };

    private static string Fingerprint(string pem)
    {
        using var key = ServiceAccountPublicKey.FromPem(pem);
        return key.Fingerprint;
    }
}
