using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Nodes;

/// <summary>
/// API access for commands on a control-plane node that must work even if the cluster's RBAC is broken: an in-memory, one-hour certificate
/// of system:masters, signed with the CA key on this node. If the node lacks that key, admin.conf is used.
/// </summary>
internal static class NodeAdminAccess
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromHours(1);

    /// <exception cref="Api.Contract.CpctlException">Exit code 2: admin.conf can't be used.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The CA keys can't be read, or the CA has expired.</exception>
    public static ClusterConnectionConfig Access(NodePaths paths, TimeProvider time)
    {
        var access = ClusterConnectionConfig.FromKubeconfig(paths.AdminKubeconfig);
        return SignerSet.TryLoad(paths) is { } signers && NodeIdentity.TryLoad(paths) is { } node
            ? ShortLivedAdminCredentials.Of(access, signers, $"cpctl:administrator:{node.Name}", Lifetime, time)
            : access;
    }
}
