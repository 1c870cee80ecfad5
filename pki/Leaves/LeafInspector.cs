using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Checks whether a stored leaf certificate matches its <see cref="LeafSpec"/>. Pure: reads no file and no clock.</summary>
internal static class LeafInspector
{
    /// <summary>
    /// The tolerance for comparing a leaf's validity period with its CA's. A leaf that is not yet valid or about to expire is not reissued
    /// if its CA starts or ends at the same time, because a new leaf would have the same start or end.
    /// </summary>
    private static readonly TimeSpan SameMoment = TimeSpan.FromSeconds(2);

    /// <param name="spec">The expected leaf.</param>
    /// <param name="stored">The stored leaf; null when it is missing.</param>
    /// <param name="authority">The CA that should have signed the leaf.</param>
    /// <param name="followers">The certificates that must follow the leaf in its chain, as far as they are known.</param>
    /// <param name="algorithm">The expected key algorithm; null accepts any supported one.</param>
    /// <param name="renewBefore">The ControlPlane's spec.certificates.renewBefore.</param>
    internal static LeafDefect Inspect(
        LeafSpec spec,
        StoredLeaf? stored,
        X509Certificate2 authority,
        IReadOnlyList<X509Certificate2> followers,
        KeyAlgorithm? algorithm,
        TimeSpan? renewBefore,
        DateTimeOffset now
    )
    {
        if (stored is null)
            return LeafDefect.Missing;

        if (stored.KeyExposed)
            return LeafDefect.KeyExposed;

        if (!TryRead(stored, out var chain, out var key))
            return LeafDefect.Unreadable;

        var leaf = chain[0];
        return IdentityDefect(spec, chain, key, authority, followers, algorithm) is var identity and not LeafDefect.None
            ? identity
            : TimeDefect(leaf, authority, renewBefore, now);
    }

    internal static X509Certificate2? Certificate(StoredLeaf? stored) =>
        stored is not null && TryRead(stored, out var chain, out _) ? chain[0] : null;

    /// <summary>Whether the CA's key signed the leaf. Ignores validity periods.</summary>
    internal static bool IsSignedBy(X509Certificate2 leaf, X509Certificate2 authority) =>
        PureCalls.Current.Call((leaf, authority), static pair => new TrustAnchors([pair.authority]).Signed(pair.leaf));

    private static LeafDefect IdentityDefect(
        LeafSpec spec,
        X509Certificate2Collection chain,
        PrivateKey key,
        X509Certificate2 authority,
        IReadOnlyList<X509Certificate2> followers,
        KeyAlgorithm? algorithm
    )
    {
        var leaf = chain[0];
        if (!key.BelongsTo(leaf))
            return LeafDefect.Mismatched;

        if (!IsSignedBy(leaf, authority))
            return LeafDefect.WrongIssuer;

        if (
            !leaf
                .SubjectName.RawData.AsSpan()
                .SequenceEqual(
                    DistinguishedName.Of(spec.CommonName, spec.Organization, spec.MayCarryUid ? NodeUidGroup.GroupIn(leaf) : null).RawData
                )
        )
        {
            return LeafDefect.WrongSubject;
        }

        if (!SubjectAltNameNormalizer.Of(leaf).SetEquals(SubjectAltNameNormalizer.Normal(spec.Names)))
            return LeafDefect.WrongNames;

        if (LeafKeyUsageConverter.Of(leaf) != spec.Use)
            return LeafDefect.WrongUse;

        if (algorithm is not null && key.Algorithm != algorithm)
            return LeafDefect.WrongKeyAlgorithm;

        var complete = chain
            .Skip(1)
            .Take(followers.Count)
            .Select(AuthorityBundle.Fingerprint)
            .SequenceEqual(followers.Select(AuthorityBundle.Fingerprint), StringComparer.Ordinal);
        return complete ? LeafDefect.None : LeafDefect.IncompleteChain;
    }

    private static LeafDefect TimeDefect(X509Certificate2 leaf, X509Certificate2 authority, TimeSpan? renewBefore, DateTimeOffset now)
    {
        var (from, to) = CertificateRenewalPolicy.Validity(leaf);
        var (authorityFrom, authorityTo) = CertificateRenewalPolicy.Validity(authority);
        if (now < from && from - authorityFrom > SameMoment)
            return LeafDefect.NotYetValid;

        if (authorityTo - to <= SameMoment)
            return LeafDefect.None;

        if (now >= to)
            return LeafDefect.Expired;

        return now >= CertificateRenewalPolicy.DueAt(leaf, renewBefore) ? LeafDefect.DueForRenewal : LeafDefect.None;
    }

    private static bool TryRead(StoredLeaf stored, out X509Certificate2Collection chain, out PrivateKey key)
    {
        chain = [];
        key = null!;
        try
        {
            chain = AuthorityBundle.Read(stored.Chain);
            key = PrivateKey.FromPem(stored.Key);
            return chain.Count > 0;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
