using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Issues another installer's certificate again, so that only its serial number and its dates change.</summary>
public static class LeafRenewal
{
    /// <summary>The lifetime that kubeadm gives its certificates.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(365);

    /// <returns>The new certificate as PEM; null if none of the CAs is the leaf's issuer and outlives both the leaf and this day.</returns>
    public static string? TryRenew(X509Certificate2 leaf, IEnumerable<Authority> authorities, DateTimeOffset now)
    {
        if (authorities.FirstOrDefault(one => IsIssuer(one.Certificate, leaf)) is not { } authority)
            return null;
        var (from, to) = RenewalRule.Validity(authority.Certificate);
        if (to <= now || to <= RenewalRule.Validity(leaf).To)
            return null;

        var request = new CertificateRequest(leaf.SubjectName, leaf.PublicKey, authority.Key.Hash);
        foreach (var extension in leaf.Extensions)
            request.CertificateExtensions.Add(extension);
        using var renewed = request.Create(
            authority.Certificate.SubjectName,
            authority.Key.Generator(),
            now - Authority.ClockSkew > from ? now - Authority.ClockSkew : from,
            now + Validity < to ? now + Validity : to,
            SerialNumber.Next()
        );
        return renewed.ExportCertificatePem();
    }

    /// <summary>Compares the names, and the key identifiers if both certificates have one: two CAs may have the same name.</summary>
    private static bool IsIssuer(X509Certificate2 authority, X509Certificate2 leaf) =>
        authority.Subject == leaf.Issuer
        && (
            leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is not { } wanted
            || authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is not { } own
            || wanted.Span.SequenceEqual(own.SubjectKeyIdentifierBytes.Span)
        );
}
