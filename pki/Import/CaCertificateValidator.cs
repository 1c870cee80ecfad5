using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>
/// Checks that every component which signs or verifies certificates will accept a user-supplied certificate as a CA. Pure.
/// </summary>
internal static class CaCertificateValidator
{
    private const string NameConstraints = "2.5.29.30";
    private const string AnyUse = "2.5.29.37.0";

    /// <param name="certificates">The signing CA, followed by its issuers.</param>
    /// <param name="place">The file's name in messages.</param>
    /// <param name="isInUse">Whether an existing cluster already uses this CA.</param>
    /// <returns>One sentence per problem; empty when the CA is usable.</returns>
    internal static IEnumerable<string> Problems(
        X509Certificate2Collection certificates,
        string place,
        DateTimeOffset now,
        bool isInUse = false
    )
    {
        foreach (
            var problem in certificates.SelectMany(
                (certificate, index) => Own(certificate, index == 0 ? place : $"{place}, issuer {index}", now)
            )
        )
        {
            yield return problem;
        }

        // Only a new CA needs a subject key identifier. Old kubeadm CAs lack one, but the certificates they sign still identify the key.
        if (!isInUse && certificates[0].Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is null)
            yield return $"{place}: it has no subject key identifier, which is needed to tell two CAs with the same name apart";

        // Accept an intermediate CA without its issuers if it is in use: kubeadm allows that, and clients then trust the CA directly.
        foreach (var problem in isInUse && certificates.Count == 1 ? [] : CaChainValidator.Problems(certificates, place))
            yield return problem;
    }

    /// <summary>Checks one certificate of the chain. A client that trusts only the root validates all of them.</summary>
    private static IEnumerable<string> Own(X509Certificate2 certificate, string place, DateTimeOffset now)
    {
        foreach (var defect in CertificateDefectFinder.Of(certificate, place, now))
            yield return defect;

        if (!AuthorityBundle.IsAuthority(certificate))
            yield return $"{place}: not a CA: its basic constraints do not contain CA:TRUE";

        if (certificate.Extensions[NameConstraints] is not null)
            yield return $"{place}: it has name constraints, which may exclude the names of future nodes and services";

        if (IsRestricted(certificate) && LeafKeyUsageConverter.Of(certificate) != (LeafKeyUsage.Client | LeafKeyUsage.Server))
            yield return $"{place}: its extended key usage does not allow both server and client certificates";
    }

    /// <summary>Whether the CA has an extended key usage, which Go clients enforce on all certificates that the CA signs.</summary>
    private static bool IsRestricted(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is { } extension
        && extension.EnhancedKeyUsages.Cast<Oid>().All(use => use.Value != AnyUse);
}
