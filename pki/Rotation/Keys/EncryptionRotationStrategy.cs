using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

/// <summary>The rotation of the key for encryption at rest, identified by the name that prefixes its encrypted values.</summary>
internal sealed class EncryptionRotationStrategy() : KeyRotationStrategy(RotationName.Encryption, "encryption key")
{
    internal override KeyRing Of(SignerSet signers)
    {
        var keys = signers.Encryption;
        return new KeyRing(keys.Active.Name, keys.Next?.Name, keys.Retired is [var retired, ..] ? retired.Name : null);
    }

    internal override SignerSet Publish(SignerSet signers, PkiSettings settings, TimeProvider time)
    {
        var next = EncryptionKey.CreateNext(settings, time);
        _ = Of(signers).Publish(next.Name);
        return signers.With(new EncryptionKeys { Active = signers.Encryption.Active, Next = next });
    }

    /// <summary>
    /// Returns the cluster's keys with the rotation's pending encryption key replaced by a fresh key. The pending key has encrypted nothing
    /// yet.
    /// </summary>
    internal static SignerSet PublishAnother(SignerSet signers, PkiSettings settings, TimeProvider time) =>
        signers.With(new EncryptionKeys { Active = signers.Encryption.Active, Next = EncryptionKey.CreateNext(settings, time) });

    internal override SignerSet Activate(SignerSet signers)
    {
        _ = Of(signers).Activate();
        return signers.With(new EncryptionKeys { Active = signers.Encryption.Next!, Retired = [signers.Encryption.Active] });
    }

    internal override SignerSet Drop(SignerSet signers)
    {
        _ = Of(signers).Drop();
        return signers.With(new EncryptionKeys { Active = signers.Encryption.Active });
    }

    internal override string Sentence(string step) =>
        step switch
        {
            RotationStepNames.Trusting => $"a new {Title} is published; every API server starts to accept it beside the old one",
            RotationStepNames.Reissuing =>
                $"every API server can decrypt with the new {Title}; it encrypts from now on, and what is stored is encrypted again",
            RotationStepNames.Dropping => $"nothing in etcd uses the old {Title}; every API server removes it",
            _ => $"the {Title} was rotated; no API server has the old one",
        };
}
