using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Browsing;

/// <summary>
/// Decides whether a node may open a backup. Even reading needs trust, because the node runs the images that the backup's spec names.
/// </summary>
/// <param name="Pin">The public key hash of the CA that signed the backup; needed if that is a former CA or another cluster's.</param>
/// <param name="AllowUnsigned">The user vouches for an unsigned bundle.</param>
public sealed record BackupTrustPolicy(AuthorityPin? Pin, bool AllowUnsigned)
{
    /// <param name="cluster">The id of the cluster that the backup claims to come from.</param>
    /// <param name="own">This node's copy of the cluster's CAs and keys.</param>
    /// <returns>Null if the backup is accepted.</returns>
    internal CpctlException? Objection(BundleCaIdentity origin, Guid cluster, SignerSet own) =>
        cluster != own.ClusterId && Pin is null && !origin.IsSignedBy(own.Cluster)
            ? new CpctlException(
                ExitCode.Refused,
                "the backup comes from another cluster",
                $"its CA has {origin.Pin}, which this node does not trust",
                "Compare that pin with the one in the other cluster's join commands, and pass it as --ca-cert-hash."
            )
            : BackupOriginRule.InPlaceObjection(origin, own, Pin, AllowUnsigned);
}
