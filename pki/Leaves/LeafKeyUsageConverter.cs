using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cpctl.Pki.Leaves;

/// <summary>Converts between <see cref="LeafKeyUsage"/> and the extended key usages in X.509 certificates.</summary>
internal static class LeafKeyUsageConverter
{
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    internal static LeafKeyUsage Of(X509Certificate2 leaf)
    {
        var uses = leaf
            .Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .SelectMany(extension => extension.EnhancedKeyUsages.Cast<Oid>())
            .Select(oid => oid.Value)
            .ToHashSet(StringComparer.Ordinal);
        return (uses.Contains(ClientAuthentication) ? LeafKeyUsage.Client : LeafKeyUsage.None)
            | (uses.Contains(ServerAuthentication) ? LeafKeyUsage.Server : LeafKeyUsage.None);
    }

    internal static X509Extension ToExtension(LeafKeyUsage use)
    {
        var oids = new OidCollection();
        if (use.HasFlag(LeafKeyUsage.Client))
            oids.Add(new Oid(ClientAuthentication));

        if (use.HasFlag(LeafKeyUsage.Server))
            oids.Add(new Oid(ServerAuthentication));

        return new X509EnhancedKeyUsageExtension(oids, critical: false);
    }
}
