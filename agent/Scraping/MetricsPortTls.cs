using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Loads the agent's certificate, which it presents to Prometheus and to the node's components, and the client CAs. The files are read for
/// each connection, so a renewal takes effect at once.
/// </summary>
internal sealed class MetricsPortTls(NodePaths paths)
{
    private const string CommonName = "2.5.4.3";
    private const string Organization = "2.5.4.10";

    private readonly Lock _gate = new();
    private string? _pem;
    private SslStreamCertificateContext? _own;

    /// <exception cref="IOException">A file is missing.</exception>
    public SslStreamCertificateContext Own()
    {
        lock (_gate)
        {
            var pem = File.ReadAllText(Path.Combine(paths.PkiDirectory, "agent.crt"));
            if (_own is not null && pem == _pem)
                return _own;

            try
            {
                var chain = new X509Certificate2Collection();
                chain.ImportFromPem(pem);
                var certificate = X509Certificate2.CreateFromPem(pem, File.ReadAllText(Path.Combine(paths.PkiDirectory, "agent.key")));
                _own = SslStreamCertificateContext.Create(certificate, [.. chain.Skip(1)], offline: true);
                _pem = pem;
            }
            catch (Exception e) when (e is CryptographicException or ArgumentException && _own is not null)
            {
                // The certificate and key were replaced between the two reads. The next connection loads the new pair.
            }

            return _own;
        }
    }

    /// <summary>The TLS options of the metrics server. A client certificate is optional, and an untrusted one is ignored.</summary>
    /// <param name="known">Receives the user named by a valid certificate.</param>
    /// <exception cref="IOException">A file is missing.</exception>
    public SslServerAuthenticationOptions ServerOptions(Action<UserInfo> known)
    {
        var options = TrustAnchors.FromPem(File.ReadAllText(Path.Combine(paths.PkiDirectory, "ca.crt"))).ServerOptions();
        var judge = options.RemoteCertificateValidationCallback!;
        options.ServerCertificateContext = Own();
        options.RemoteCertificateValidationCallback = (sender, shown, chain, errors) =>
        {
            try
            {
                if (shown is X509Certificate2 certificate && judge(sender, shown, chain, errors) && Holder(certificate) is { } user)
                    known(user);
            }
            catch (AuthenticationException)
            {
                // Ignore the unusable certificate: the client may still authenticate with a token.
            }

            return true;
        };
        return options;
    }

    /// <summary>Reads the user from a certificate as the API server does: the last of several common names wins.</summary>
    /// <returns>Null if the subject has a multi-valued RDN.</returns>
    internal static UserInfo? Holder(X509Certificate2 certificate)
    {
        var parts = certificate.SubjectName.EnumerateRelativeDistinguishedNames(reversed: false).ToArray();
        if (parts.Any(part => part.HasMultipleElements))
            return null;

        return new UserInfo { Username = Texts(CommonName).LastOrDefault(), Groups = [.. Texts(Organization), "system:authenticated"] };

        IEnumerable<string> Texts(string type) =>
            parts.Where(part => part.GetSingleElementType().Value == type).Select(part => part.GetSingleElementValue() ?? "");
    }
}
