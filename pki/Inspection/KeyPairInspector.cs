using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Inspection;

/// <summary>Inspects PEM certificates and, optionally, the first one's private key, and reports defects and mismatches. Pure.</summary>
internal static class KeyPairInspector
{
    /// <param name="place">The prefix that names the certificates in messages; empty for a plain PEM file.</param>
    /// <param name="pem">The certificates.</param>
    /// <param name="keyPem">PEM with the private key; null when there is none to compare with.</param>
    /// <param name="authorities">The CAs of which one must have signed the chain; null to skip that check.</param>
    internal static (IReadOnlyList<InspectedCertificate> Certificates, IReadOnlyList<string> Defects) Inspect(
        string place,
        string pem,
        string? keyPem,
        X509Certificate2Collection? authorities,
        DateTimeOffset now
    )
    {
        var chain = new X509Certificate2Collection();
        try
        {
            chain.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            return ([], [$"{Named(place, "certificate")}: not readable as PEM certificates: damaged or truncated"]);
        }

        if (chain.Count == 0)
            return ([], [$"{Named(place, "certificate")}: contains no complete certificate: damaged or truncated"]);

        try
        {
            return Inspect(place, chain, keyPem, authorities, now);
        }
        catch (CryptographicException e)
        {
            // Catch a malformed certificate here too, because .NET decodes keys, names and extensions only when they are first used.
            return ([], [$"{Named(place, "certificate")}: it has an unreadable part: {e.Message}"]);
        }
    }

    private static (IReadOnlyList<InspectedCertificate> Certificates, IReadOnlyList<string> Defects) Inspect(
        string place,
        X509Certificate2Collection chain,
        string? keyPem,
        X509Certificate2Collection? authorities,
        DateTimeOffset now
    )
    {
        var (ownsKey, keyDefect) = Key(chain[0], keyPem, place);
        var isBundle = chain.Count > 1 && chain.All(AuthorityBundle.IsAuthority);
        InspectedCertificate[] found =
        [
            .. chain.Select(
                (certificate, index) => InspectedCertificate.Of(PlaceOf(place, index, isBundle), certificate, index == 0 ? ownsKey : null)
            ),
        ];
        string[] defects =
        [
            .. keyDefect,
            .. chain.SelectMany((certificate, index) => CertificateDefectFinder.Of(certificate, PlaceOf(place, index, isBundle), now)),
            .. isBundle ? [] : ChainDefects(chain, place),
            .. isBundle || authorities is null ? [] : TrustDefects(chain, authorities, place),
        ];
        return (found, defects);
    }

    private static (bool? Owns, IEnumerable<string> Defect) Key(X509Certificate2 certificate, string? keyPem, string place)
    {
        if (keyPem is null)
            return (null, []);

        try
        {
            var owns = PrivateKey.FromPem(keyPem).BelongsTo(certificate);
            return (owns, owns ? [] : [$"{Named(place, "key")}: the key does not belong to the certificate"]);
        }
        catch (CryptographicException)
        {
            return (
                false,
                [
                    $"{Named(place, "key")}: the private key is unreadable: "
                        + "it is damaged, encrypted, or of a type that Kubernetes does not support",
                ]
            );
        }
    }

    private static IEnumerable<string> ChainDefects(X509Certificate2Collection chain, string place)
    {
        for (var index = 1; index < chain.Count; index++)
        {
            if (!CertificateDefectFinder.IsSignedBy(chain[index - 1], chain[index]))
            {
                yield return $"{PlaceOf(place, index - 1, isBundle: false)}: not signed by the certificate that follows it: "
                    + "the chain is out of order or lacks an intermediate";
            }
        }
    }

    private static IEnumerable<string> TrustDefects(X509Certificate2Collection chain, X509Certificate2Collection authorities, string place)
    {
        // Check the chain against the given CAs. One of them may be an intermediate in the middle of the chain.
        var last = chain[^1];
        var given = authorities.Select(AuthorityBundle.Fingerprint).ToHashSet(StringComparer.Ordinal);
        if (
            !authorities.Any(authority => CertificateDefectFinder.IsSignedBy(last, authority))
            && !chain.Skip(1).Any(one => given.Contains(AuthorityBundle.Fingerprint(one)))
        )
        {
            yield return $"{PlaceOf(place, chain.Count - 1, isBundle: false)}: not signed by any of the given CAs";
        }
    }

    private static string PlaceOf(string place, int index, bool isBundle) =>
        (index, isBundle) switch
        {
            (_, true) => Named(place, $"authority {index + 1}"),
            (0, _) => Named(place, "certificate"),
            _ => Named(place, $"issuer {index}"),
        };

    private static string Named(string place, string part) => place.Length == 0 ? part : $"{place}, {part}";
}
