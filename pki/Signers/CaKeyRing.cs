namespace Cpctl.Pki.Signers;

/// <summary>The CAs of one kind, such as etcd's: the active CA, the next CA, and retired CAs that are still trusted.</summary>
public sealed class CaKeyRing
{
    public required CaKeyPair Active { get; init; }

    /// <summary>The next CA of a rotation, which is published and trusted but does not sign yet.</summary>
    public CaKeyPair? Next { get; init; }

    /// <summary>The earlier CAs, which no longer sign but are still trusted, newest first.</summary>
    public IReadOnlyList<CaKeyPair> Retired { get; init; } = [];

    /// <summary>All CAs of this kind that a verifier must trust, the signing CA first.</summary>
    public IEnumerable<CaKeyPair> Trusted => [Active, .. Next is null ? Array.Empty<CaKeyPair>() : [Next], .. Retired];

    /// <summary>The certificates of <see cref="Trusted"/>, concatenated PEM.</summary>
    public string Bundle => string.Concat(Trusted.Select(authority => authority.CertificatePem));
}
