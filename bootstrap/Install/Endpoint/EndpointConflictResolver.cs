using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install.Endpoint;

/// <summary>Decides which of two clusters that claim one endpoint keeps it. Both reach the same result without communicating.</summary>
internal static class EndpointConflictResolver
{
    /// <summary>
    /// Whether this cluster keeps the API endpoint that another cluster also claims. The cluster with the older CA wins. If both CAs date
    /// from the same second, the smaller public key hash wins.
    /// </summary>
    public static bool HasPrecedence(X509Certificate2 ours, X509Certificate2 theirs)
    {
        var age = ours.NotBefore.CompareTo(theirs.NotBefore);
        return age != 0 ? age < 0 : string.CompareOrdinal(AuthorityPin.Of(ours).Value, AuthorityPin.Of(theirs).Value) < 0;
    }
}
