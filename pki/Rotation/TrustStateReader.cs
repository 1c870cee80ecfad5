using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Derives from a node's status which keys of a rotation it accepts and uses. The accepted keys come from the last revision that the node
/// applied successfully, because its components were started with those keys, whatever is on disk now.
/// </summary>
internal static class TrustStateReader
{
    /// <summary>
    /// Returns which of a rotation's old and new CAs a control-plane node trusts and uses. Trust comes from the node's applied revision.
    /// Use comes from its reported certificates, because they are reissued without a rollout.
    /// </summary>
    /// <param name="node">The node, with its agent's report.</param>
    /// <param name="name">One of <see cref="RotationName"/>.</param>
    /// <param name="ring">The published active, next and retired keys.</param>
    /// <param name="keysOf">Looks up the keys in a revision by its number; null if it is unknown or predates all rotations.</param>
    internal static NodeTrustState OfCertificates(ControlPlaneNode node, string name, KeyRing ring, Func<long, ClusterKeysStatus?> keysOf)
    {
        var nodeName = node.Metadata.Name ?? "";
        if (node.Status is not { LastHeartbeat: not null } status || Committed(status) is not { } revision)
            return new NodeTrustState(nodeName, Accepts: null, ProducesWith: "", Uses: new HashSet<string>());

        var accepts = keysOf(revision)?.KeyRing(name)?.Accepted().ToHashSet(StringComparer.Ordinal) ?? [];
        return new NodeTrustState(nodeName, accepts, status.Keys?.KeyRing(name)?.Active ?? "", Uses(status, ring));
    }

    /// <summary>
    /// Returns which keys a control-plane node accepts and uses, for a kind of key that components load only at startup. Both follow from
    /// the last revision that the node applied successfully.
    /// </summary>
    internal static NodeTrustState OfComponents(ControlPlaneNode node, string name, Func<long, ClusterKeysStatus?> keysOf)
    {
        var nodeName = node.Metadata.Name ?? "";
        if (node.Status is not { LastHeartbeat: not null } status || Committed(status) is not { } revision)
            return new NodeTrustState(nodeName, Accepts: null, ProducesWith: "", Uses: new HashSet<string>());

        var ring = keysOf(revision)?.KeyRing(name);
        return new NodeTrustState(
            nodeName,
            ring?.Accepted().ToHashSet(StringComparer.Ordinal) ?? [],
            ring?.Active ?? "",
            Uses: new HashSet<string>()
        );
    }

    /// <summary>
    /// Returns which of a rotation's old and new CAs a worker trusts and uses. Both come directly from its status, because a worker numbers
    /// its configurations locally, so the operator has no revision in which to look up the keys.
    /// </summary>
    internal static NodeTrustState OfWorker(ControlPlaneNode node, string name, KeyRing ring) =>
        node.Status is { LastHeartbeat: not null, Keys: { } keys } status && keys.KeyRing(name) is { } taken
            ? new NodeTrustState(
                node.Metadata.Name ?? "",
                taken.Accepted().ToHashSet(StringComparer.Ordinal),
                ProducesWith: null,
                Uses(status, ring)
            )
            : new NodeTrustState(node.Metadata.Name ?? "", Accepts: null, ProducesWith: null, Uses: new HashSet<string>());

    private static long? Committed(ControlPlaneNodeStatus status) =>
        status.CurrentRevision == status.LastGoodRevision ? status.CurrentRevision : null;

    private static HashSet<string> Uses(ControlPlaneNodeStatus status, KeyRing ring)
    {
        var accepted = ring.Accepted.ToHashSet(StringComparer.Ordinal);
        var uses = status
            .Certificates.Select(certificate => certificate.SignedBy)
            .OfType<string>()
            .Where(accepted.Contains)
            .ToHashSet(StringComparer.Ordinal);

        // Count the old CA as in use while a server still presents its old certificate because it has not reloaded the file.
        if (
            ring.Retired is { } retired
            && status.Certificates.Any(certificate => certificate is { Served: false, SignedBy: { } signer } && accepted.Contains(signer))
        )
        {
            uses.Add(retired);
        }

        return uses;
    }
}
