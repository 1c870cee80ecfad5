using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Inspection;

/// <summary>Identifies and checks a file of certificates or keys. Changes nothing and reveals no secrets.</summary>
public sealed partial class PkiFileInspector(DateTimeOffset now, X509Certificate2Collection? authorities = null)
{
    private const UnixFileMode Others = ~FileModes.Secret;
    private const string Exposed = "lets other users read or change a private key; set it to 0600";

    /// <param name="path">A PEM file or a kubeconfig. The key of NAME.crt is expected beside it, in NAME.key.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The caller may not read the file.</exception>
    public PkiFileReport Inspect(string path)
    {
        var (text, encoding) = LenientTextDecoder.Read(path);
        var found =
            PemLabel().IsMatch(text) ? InspectPem(path, text)
            : KubeconfigInspector.TryInspect(path, text, authorities, now) is { } kubeconfig
                ? kubeconfig with
                {
                    Defects = [.. Exposure(path), .. kubeconfig.Defects],
                }
            : new PkiFileReport
            {
                File = path,
                Kind = "unknown",
                Defects = [text.Length == 0 ? "the file is empty" : "neither PEM nor a kubeconfig"],
            };
        return encoding is null
            ? found
            : found with
            {
                Defects =
                [
                    .. found.Defects,
                    $"it is encoded in {encoding}, probably by an editor or shell on Windows: Kubernetes, etcd and kubectl read only UTF-8",
                ],
            };
    }

    /// <summary>Whether the defect is only a too permissive file mode, which does not keep a component from using the file.</summary>
    public static bool IsExposure(string defect) => defect.EndsWith(Exposed, StringComparison.Ordinal);

    internal static string Read(string path) => LenientTextDecoder.Read(path).Text;

    private PkiFileReport InspectPem(string path, string text)
    {
        var hasKey = text.Contains("PRIVATE KEY-----", StringComparison.Ordinal);
        if (!text.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            return hasKey
                ? InspectKey(path, text)
                : new PkiFileReport
                {
                    File = path,
                    Kind = OtherKind(text),
                    Defects = [],
                };
        }

        var beside = KeyBeside(path);
        var keyFile = hasKey ? path : beside;
        var (certificates, defects) = KeyPairInspector.Inspect(
            "",
            text,
            hasKey ? text
                : beside is null ? null
                : Read(beside),
            authorities,
            now
        );
        return new PkiFileReport
        {
            File = path,
            Kind =
                keyFile is not null ? "key pair"
                : certificates.Count < 2 ? "certificate"
                : certificates.All(found => found.IsAuthority) ? "CA bundle"
                : "chain",
            Certificates = certificates,
            Defects = [.. keyFile is null ? [] : Exposure(keyFile), .. defects],
        };
    }

    private static PkiFileReport InspectKey(string path, string text)
    {
        IEnumerable<string> unreadable = [];
        try
        {
            PrivateKey.FromPem(text);
        }
        catch (CryptographicException)
        {
            unreadable = ["the private key is unreadable: it is damaged, encrypted, or of a type that Kubernetes does not support"];
        }

        return new PkiFileReport
        {
            File = path,
            Kind = "private key",
            Defects = [.. Exposure(path), .. unreadable],
        };
    }

    private static string? KeyBeside(string path)
    {
        var key = Path.ChangeExtension(path, ".key");
        return Path.GetExtension(path) is ".crt" or ".pem" or ".cert" && File.Exists(key) ? key : null;
    }

    private static IEnumerable<string> Exposure(string path)
    {
        var mode = File.GetUnixFileMode(path);
        if ((mode & Others) != UnixFileMode.None)
            yield return $"{path}: its mode {Convert.ToString((int)mode, 8).PadLeft(4, '0')} {Exposed}";
    }

    // Match a PEM BEGIN marker only on a line of its own, because a YAML comment may mention one.
    [GeneratedRegex(
        @"^[ \t]*-----BEGIN [A-Z0-9 ]+-----[ \t]*\r?$",
        RegexOptions.CultureInvariant | RegexOptions.Multiline,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex PemLabel();

    private static string OtherKind(string text) =>
        text.Contains("CERTIFICATE REQUEST-----", StringComparison.Ordinal) ? "certificate request"
        : text.Contains("PUBLIC KEY-----", StringComparison.Ordinal) ? "public key"
        : "unknown";
}
