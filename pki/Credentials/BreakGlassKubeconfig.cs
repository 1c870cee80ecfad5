using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Credentials;

/// <summary>
/// Issues a kubeconfig in group system:masters, which bypasses authorization, for repairing RBAC that locks everyone else out.
/// </summary>
public static class BreakGlassKubeconfig
{
    /// <summary>The reason of the Event on the ControlPlane that records that a break-glass kubeconfig was issued.</summary>
    public const string EventReason = "BreakGlassIssued";

    /// <param name="user">The user name that appears in audit logs.</param>
    /// <param name="server">An https:// URL.</param>
    /// <param name="life">The certificate's lifetime.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The CA has expired.</exception>
    public static string Issue(SignerSet signers, string user, string server, TimeSpan life, TimeProvider time)
    {
        var (certificate, key) = ShortLivedClientCert.Sign(
            signers.Cluster.Active,
            CaKind.Cluster,
            user,
            LeafCatalog.MastersGroup,
            life,
            time
        );
        return new KubeconfigRenderer
        {
            ClusterName = "kubernetes",
            Server = server,
            User = user,
            AuthorityPem = signers.Cluster.Bundle,
            CertificatePem = certificate,
            KeyPem = key,
        }.ToYaml();
    }
}
