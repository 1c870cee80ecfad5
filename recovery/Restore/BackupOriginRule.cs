using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Restore;

/// <summary>Decides whether to trust that a backup bundle comes from the cluster that it claims. Pure.</summary>
internal static class BackupOriginRule
{
    /// <summary>Refuses a backup not signed by the CA in --ca-cert-hash. A bare machine has no other way to check its origin.</summary>
    /// <param name="pin">The public key hash of the required CA; null leaves the check to the user who reads the plan.</param>
    /// <returns>Null if the bundle is accepted.</returns>
    public static CpctlException? Objection(BundleCaIdentity origin, AuthorityPin? pin) =>
        pin is not { } wanted || origin.IsOf(wanted)
            ? null
            : new CpctlException(
                ExitCode.Refused,
                "the backup is from another cluster CA than the pinned one",
                $"the backup's CA does not have the pin {wanted}",
                $"Find out who created it. If the cluster CA was rotated and had this pin then, use --ca-cert-hash {origin.Pin}"
            );

    /// <summary>Refuses a backup of untrusted origin for an in-place restore, where the node knows its cluster's CA.</summary>
    /// <param name="own">This node's copy of the cluster's CAs and keys.</param>
    /// <param name="pin">The public key hash of a former CA whose signature the user accepts for this restore; null for none.</param>
    /// <param name="allowUnsigned">The user vouches for an unsigned bundle of an earlier release.</param>
    /// <returns>Null if the bundle is accepted.</returns>
    public static CpctlException? InPlaceObjection(BundleCaIdentity origin, SignerSet own, AuthorityPin? pin, bool allowUnsigned)
    {
        if (Objection(origin, pin) is { } other)
            return other;
        if (!origin.IsSigned)
        {
            return allowUnsigned
                ? null
                : new CpctlException(
                    ExitCode.Refused,
                    "the origin of the backup is unknown",
                    "it is not signed. Bundles of earlier cpctl releases are not, "
                        + "but anybody with write access to the destination could have created it",
                    "If you know that it is yours, add --allow-unsigned. "
                        + "Or use a signed bundle; `cpctl backup inspect` shows whether it is signed."
                );
        }

        return pin is not null || origin.IsSignedBy(own.Cluster)
            ? null
            : new CpctlException(
                ExitCode.Refused,
                "the backup was not made by this cluster",
                $"it is not signed by a CA that this node trusts; the CA in the backup has {origin.Pin}",
                "Use another backup. If the cluster CA has been rotated since the backup, "
                    + "and this is the pin that it had then, pass it as --ca-cert-hash."
            );
    }
}
