using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Caches;

namespace Cpctl.Cluster.Dns;

/// <summary>Collects the inputs for rendering CoreDNS. Used by the leading operator.</summary>
/// <param name="signers">Returns the signers of the operator's node; null while it has none.</param>
public sealed class DnsSource(ClusterCaches caches, Func<SignerSet?> signers)
{
    /// <inheritdoc cref="DnsManifests.Render"/>
    public ManifestSet? Read(ControlPlaneSpec spec)
    {
        var keys = signers();
        var facts = new DnsFacts(
            keys?.Cluster.Bundle ?? "",
            OwnSets.ApiServerVersions(spec, keys, caches.Revisions, caches.Nodes.List()),
            caches.KubeNodes.List()
        );
        return DnsManifests.Render(spec, facts);
    }
}
