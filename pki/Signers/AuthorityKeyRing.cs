namespace Cpctl.Pki.Signers;

/// <summary>The generations of one CA: the active one, the next one, and retired ones that are still trusted.</summary>
public sealed class AuthorityKeyRing
{
    public required Authority Active { get; init; }

    /// <summary>The next CA of a rotation, which is published and trusted but does not sign yet.</summary>
    public Authority? Next { get; init; }

    /// <summary>The earlier CAs, which no longer sign but are still trusted, newest first.</summary>
    public IReadOnlyList<Authority> Retired { get; init; } = [];

    /// <summary>All generations of this CA that a verifier must trust, the signing one first.</summary>
    public IEnumerable<Authority> Trusted => [Active, .. Next is null ? Array.Empty<Authority>() : [Next], .. Retired];

    /// <summary>The certificates of <see cref="Trusted"/>, concatenated PEM.</summary>
    public string Bundle => string.Concat(Trusted.Select(authority => authority.CertificatePem));
}
