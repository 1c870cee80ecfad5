using System.Security.Cryptography;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Issues a short-lived, in-memory cluster administrator identity, for operations that change RBAC or must work when RBAC is broken.
/// Whoever holds the cluster CA's key can issue one at any time, so cpctl needs no permanent RBAC permission to escalate.
/// </summary>
public static class ShortLivedAdminCredentials
{
    /// <param name="access">How to reach the cluster; its credentials are replaced.</param>
    /// <param name="user">The user name that appears in audit logs.</param>
    /// <param name="life">The certificate's lifetime.</param>
    /// <exception cref="CryptographicException">The CA has expired.</exception>
    public static ClusterConnectionConfig Of(
        ClusterConnectionConfig access,
        SignerSet signers,
        string user,
        TimeSpan life,
        TimeProvider time
    )
    {
        var (certificate, key) = ShortLivedClientCert.Sign(
            signers.Cluster.Active,
            CaKind.Cluster,
            user,
            LeafCatalog.MastersGroup,
            life,
            time
        );
        return new ClusterConnectionConfig
        {
            Endpoints = access.Endpoints,
            TlsServerName = access.TlsServerName,
            Proxy = access.Proxy,
            AuthorityPem = signers.Cluster.Bundle,
            ClientCertificatePem = certificate,
            ClientKeyPem = key,
        };
    }
}
