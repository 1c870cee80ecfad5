using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates PEM CA certificates in a setting.</summary>
public static partial class PemCertificates
{
    /// <summary>
    /// Whether the text has at least one certificate and all of them can be parsed. A PEM block with joined or indented lines counts as
    /// invalid, because Go programs such as containerd would skip it.
    /// </summary>
    public static bool AreIn(string pem)
    {
        try
        {
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(pem);
            return certificates.Count > 0 && PemBlock().Count(pem) == certificates.Count;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    [GeneratedRegex(
        @"^-----BEGIN CERTIFICATE-----[ \t\r]*\n[^-]*\n-----END CERTIFICATE-----[ \t\r]*$",
        RegexOptions.Multiline | RegexOptions.NonBacktracking
    )]
    private static partial Regex PemBlock();
}
