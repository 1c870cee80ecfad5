using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Rotation;

/// <summary>
/// Derives a node's trust state for one key ring from its report. The accepted keys come from the node's committed revision, which shows
/// the bundle that its components were started with, not the files on disk.
/// </summary>
internal static class TrustStateReader
{
    /// <summary>The trust state for a CA, whose certificates are reissued without a revision.</summary>
    /// <param name="node">The node, with its agent's report.</param>
    /// <param name="name">One of <see cref="RotationName"/>.</param>
    /// <param name="ring">The published ring.</param>
    /// <param name="keysOf">The keys that a revision was made for; null for one from before any rotation, or unknown.</param>
    internal static NodeTrustState OfCertificates(ControlPlaneNode node, string name, KeyRing ring, Func<long, KeysStatus?> keysOf)
    {
        var nodeName = node.Metadata.Name ?? "";
        if (node.Status is not { LastHeartbeat: not null } status || Committed(status) is not { } revision)
            return new NodeTrustState(nodeName, Accepts: null, ProducesWith: "", Uses: new HashSet<string>());

        var accepts = keysOf(revision)?.KeyRing(name)?.Accepted().ToHashSet(StringComparer.Ordinal) ?? [];
        return new NodeTrustState(nodeName, accepts, status.Keys?.KeyRing(name)?.Active ?? "", Uses(status, ring));
    }

    /// <summary>The trust state for a key that components load only at startup, so the committed revision alone determines it.</summary>
    internal static NodeTrustState OfComponents(ControlPlaneNode node, string name, Func<long, KeysStatus?> keysOf)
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

    /// <summary>The trust state of a worker, which numbers its own revisions and reports the keys of the committed one.</summary>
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

        // A server that has not reloaded its certificate yet still presents the old one.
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
