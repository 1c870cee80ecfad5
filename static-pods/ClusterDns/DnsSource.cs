using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Manifests;

namespace Cpctl.StaticPods.ClusterDns;

/// <summary>Collects what CoreDNS depends on, for the operator that leads.</summary>
/// <param name="caches">Run by the caller.</param>
/// <param name="signers">Those of the operator's node; null while it has none.</param>
internal sealed class DnsSource(ClusterCaches caches, Func<SignerSet?> signers)
{
    /// <summary>For the operator's manifests.</summary>
    public IReadOnlyList<LoadedManifestSet> ReadSets(ControlPlaneSpec spec)
    {
        var keys = signers();
        var facts = new DnsFacts(
            keys?.Cluster.Bundle ?? "",
            OwnSets.ApiServerVersions(spec, keys, caches.Revisions, caches.Nodes.List()),
            caches.KubeNodes.List()
        );
        return OwnSets.Loaded(ManifestsReference.Dns, DnsManifests.Render(spec, facts));
    }
}
