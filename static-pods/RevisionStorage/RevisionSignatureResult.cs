using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.RevisionStorage;

/// <summary>
/// The result of verifying a revision with a node's CA keys. Nodes apply revisions as root, and anyone who may write Secrets in
/// cpctl-system could forge one. So it must be signed by a cluster CA key, which only control-plane nodes have on disk. Pure.
/// </summary>
internal closed record RevisionSignatureResult
{
    /// <summary>The revision's signature proves that an operator of this cluster created it.</summary>
    /// <param name="IsSignedByAll">
    /// Whether every currently trusted CA has signed it. If not, it must be re-signed before its signing CA is retired.
    /// </param>
    internal sealed record Verified(bool IsSignedByAll) : RevisionSignatureResult;

    /// <summary>The revision is unsigned because an older cpctl created it, and this node does not require signatures yet.</summary>
    internal sealed record UnsignedRevision : RevisionSignatureResult;

    /// <param name="Why">Why the revision is refused, as a clause.</param>
    internal sealed record Untrusted(string Why) : RevisionSignatureResult;

    /// <param name="secret">The published Secret.</param>
    /// <param name="revision">The revision in that Secret.</param>
    /// <param name="own">The CA keys on this node's disk; null if there are none yet, in which case nothing can be verified.</param>
    internal static RevisionSignatureResult Of(Secret secret, Revision revision, SignerSet? own)
    {
        if (own is null)
            return new UnsignedRevision();

        if (RevisionSignatures.Of(secret) is not { } signatures)
            return own.IsAuthenticated ? new Untrusted("no control-plane node of this cluster signed it") : new UnsignedRevision();

        var content = RevisionSignatures.Content(revision, own.ClusterId);
        var authorities = own.Cluster.Trusted.Select(authority => authority.Certificate).ToArray();
        return !ClusterCaSignatures.IsSignedBy(signatures, authorities, content)
            ? new Untrusted("it has no valid signature of the cluster CA for this number and content")
            : new Verified(authorities.All(authority => ClusterCaSignatures.IsSignedBy(signatures, [authority], content)));
    }
}
