using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>Installs on a worker a leaf certificate that the operator signed.</summary>
internal static class LeafInstaller
{
    /// <summary>
    /// Returns the certificates that must follow a leaf certificate in its file: the signing CA if it is an intermediate, otherwise none.
    /// The CA's own issuers are not known here.
    /// </summary>
    internal static IReadOnlyList<X509Certificate2> Followers(X509Certificate2 authority) =>
        AuthorityBundle.IsSelfSigned(authority) ? [] : [authority];

    /// <param name="chain">PEM, the leaf first.</param>
    /// <exception cref="CryptographicException">The leaf is not for this key.</exception>
    internal static LeafCheckResult Install(LeafSpec spec, string chain, PrivateKey key, LeafDefect found, TimeSpan? renewBefore)
    {
        var certificates = AuthorityBundle.Read(chain);
        if (certificates.Count == 0 || !key.BelongsTo(certificates[0]))
            throw new CryptographicException($"the issued certificate for {spec.Name} does not match the requested key");

        var store = new KeyPairFiles(spec.Directory!, spec.FileName);

        // Omit root CAs from the certificate file: a client must not take its trust anchor from the chain that a peer presents.
        var shown = certificates.Where((certificate, index) => index == 0 || !AuthorityBundle.IsSelfSigned(certificate));
        store.Write(AuthorityBundle.ToPem(shown), key);
        PendingCsrKeyFile.Remove(spec);
        return new LeafCheckResult(spec.Name, store.Path, found, CertificateSummary.Of(certificates[0], renewBefore));
    }
}
