using System.Security.Cryptography.X509Certificates;

namespace Cpctl.Pki.Signers;

internal static class DistinguishedName
{
    /// <summary>Builds a certificate subject from a common name (the Kubernetes user) and at most two organizations (its groups).</summary>
    internal static X500DistinguishedName Of(string commonName, string? organization, string? furtherOrganization = null) =>
        OfMember(commonName, new[] { organization, furtherOrganization }.OfType<string>());

    /// <summary>
    /// Builds a certificate subject from a common name (the Kubernetes user) and any number of organizations (its groups).
    /// </summary>
    internal static X500DistinguishedName OfMember(string commonName, IEnumerable<string> organizations)
    {
        var builder = new X500DistinguishedNameBuilder();
        foreach (var organization in organizations)
            builder.AddOrganizationName(organization);

        builder.AddCommonName(commonName);
        return builder.Build();
    }
}
