using System.Security.Cryptography.X509Certificates;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Normalizes subject alternative names so that two sets can be compared. Anything that is not an IP address in Kubernetes' syntax is a DNS
/// name.
/// </summary>
public static class SubjectAltNameNormalizer
{
    /// <summary>Returns the names of a certificate in DER, or of the first certificate in PEM.</summary>
    public static IReadOnlySet<string> Of(byte[] certificate)
    {
        using var parsed = X509CertificateLoader.LoadCertificate(certificate);
        return Of(parsed);
    }

    internal static X509Extension ToExtension(IEnumerable<string> names)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in Normal(names))
        {
            if (IpAddressRules.TryParse(name, out var address))
                builder.AddIpAddress(address);
            else
                builder.AddDnsName(name);
        }

        return builder.Build();
    }

    internal static SortedSet<string> Normal(IEnumerable<string> names) =>
        new(names.Select(name => IpAddressRules.Normal(name) ?? name.ToLowerInvariant()), StringComparer.Ordinal);

    internal static SortedSet<string> Of(X509Certificate2 certificate)
    {
        var extension = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        return extension is null
            ? []
            : Normal([.. extension.EnumerateDnsNames(), .. extension.EnumerateIPAddresses().Select(address => address.ToString())]);
    }
}
