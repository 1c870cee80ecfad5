using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>Renews a certificate from another installer, such as kubeadm. Only its serial number and validity period change.</summary>
public static class ImportedCertificateRenewer
{
    /// <summary>The lifetime that kubeadm gives its certificates.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(365);

    /// <returns>The new certificate as PEM; null if no given CA signed the leaf, or that CA is expired or doesn't outlive it.</returns>
    public static string? TryRenew(X509Certificate2 leaf, IEnumerable<CaKeyPair> authorities, DateTimeOffset now)
    {
        if (authorities.FirstOrDefault(one => CertificateDefectFinder.IsSignedBy(leaf, one.Certificate)) is not { } authority)
            return null;
        var (from, to) = CertificateRenewalPolicy.Validity(authority.Certificate);
        if (to <= now || to <= CertificateRenewalPolicy.Validity(leaf).To)
            return null;

        var request = new CertificateRequest(leaf.SubjectName, leaf.PublicKey, authority.Key.Hash);
        foreach (var extension in leaf.Extensions)
            request.CertificateExtensions.Add(extension);
        using var renewed = request.Create(
            authority.Certificate.SubjectName,
            authority.Key.Generator(),
            now - CaKeyPair.ClockSkew > from ? now - CaKeyPair.ClockSkew : from,
            now + Validity < to ? now + Validity : to,
            SerialNumber.Next()
        );
        return renewed.ExportCertificatePem();
    }
}
