using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// The machine's trusted CAs, found where kubectl finds them (Go's crypto/x509, root_linux.go): in the first bundle that exists, and in
/// every file of the directories. <c>SSL_CERT_FILE</c> replaces the bundles, and <c>SSL_CERT_DIR</c> the directories.
/// </summary>
/// <remarks>cpctl hides these CAs from .NET, which would parse them in every run; see docs/decisions/system-authorities.md.</remarks>
internal static class SystemCaCertificates
{
    private static readonly string[] Bundles =
    [
        "/etc/ssl/certs/ca-certificates.crt",
        "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/ssl/ca-bundle.pem",
        "/etc/pki/tls/cacert.pem",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        "/etc/ssl/cert.pem",
    ];

    private static readonly string[] Directories = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

    /// <summary>Returns each CA once, and skips what can't be read.</summary>
    /// <param name="variable">Gives an environment variable; null when it is not set.</param>
    public static X509Certificate2Collection Read(Func<string, string?> variable)
    {
        var bundles = variable("SSL_CERT_FILE") is { Length: > 0 } file ? [file] : Bundles;
        var directories = variable("SSL_CERT_DIR") is { Length: > 0 } list ? list.Split(':') : Directories;
        var encoded = bundles
            .Where(File.Exists)
            .Take(1)
            .Concat(directories.SelectMany(directory => OrNothing(() => Directory.GetFiles(directory))))
            .SelectMany(path => OrNothing(() => CertificatesIn(File.ReadAllText(path))))
            .Distinct(StringComparer.Ordinal);
        return
        [
            .. encoded.SelectMany(one => OrNothing(() => new[] { X509CertificateLoader.LoadCertificate(Convert.FromBase64String(one)) })),
        ];
    }

    /// <returns>The Base64 text of each certificate.</returns>
    private static List<string> CertificatesIn(ReadOnlySpan<char> pem)
    {
        var found = new List<string>();
        for (; PemEncoding.TryFind(pem, out var fields); pem = pem[fields.Location.End..])
        {
            if (pem[fields.Label] is "CERTIFICATE")
                found.Add(pem[fields.Base64Data].ToString());
        }

        return found;
    }

    private static IEnumerable<T> OrNothing<T>(Func<IEnumerable<T>> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            return [];
        }
    }
}
