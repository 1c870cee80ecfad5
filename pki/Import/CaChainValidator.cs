using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Inspection;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>Checks that a list of CAs is a chain up to a root, each signed by the next. Pure.</summary>
internal static class CaChainValidator
{
    /// <param name="certificates">The signing CA, followed by its issuers.</param>
    /// <param name="place">The file's name in messages.</param>
    internal static IEnumerable<string> Problems(X509Certificate2Collection certificates, string place)
    {
        var root = certificates.ToList().FindIndex(AuthorityBundle.IsSelfSigned);
        if (root >= 0 && root < certificates.Count - 1)
        {
            yield return $"{place}: {certificates[root].Subject} is self-signed but followed by {Names(certificates.Skip(root + 1))}: "
                + "put the signing CA first, then its issuers, and the root last";
            yield break;
        }

        for (var index = 1; index < certificates.Count; index++)
        {
            if (!CertificateDefectFinder.IsSignedBy(certificates[index - 1], certificates[index]))
            {
                yield return $"{place}: {certificates[index - 1].Subject} is not signed by {certificates[index].Subject}, "
                    + "which follows it: the chain is out of order or lacks an issuer";
                yield break;
            }
        }

        if (root < 0)
        {
            yield return $"{place}: {certificates[^1].Subject} is signed by {certificates[^1].Issuer}, which is not in the file: "
                + "add the issuers of the intermediate, up to the root";
        }

        // A self-issued certificate does not count towards the path length (RFC 5280, 4.2.1.9).
        for (var index = 0; index < certificates.Count; index++)
        {
            var below = certificates
                .Take(index)
                .Count(certificate => !certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData));
            if (
                certificates[index].Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault()
                    is { HasPathLengthConstraint: true } constraints
                && constraints.PathLengthConstraint < below
            )
            {
                yield return $"{place}: {certificates[index].Subject} allows a path length of {constraints.PathLengthConstraint}, "
                    + $"and {below} {(below == 1 ? "CA follows" : "CAs follow")} below it";
            }
        }
    }

    private static string Names(IEnumerable<X509Certificate2> certificates) =>
        string.Join(", ", certificates.Select(certificate => certificate.Subject));
}
