using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Cluster.Dns;

/// <summary>Collects the inputs for rendering CoreDNS. Used by the leading operator.</summary>
/// <param name="signers">Returns the CA and signing keys on the operator's node; null while it has none.</param>
public sealed class DnsRenderInputsReader(
    Informer<ControlPlaneNode> nodes,
    Informer<KubeNode> kubeNodes,
    RevisionStore revisions,
    Func<SignerSet?> signers
)
{
    /// <inheritdoc cref="DnsManifests.Render"/>
    public ManifestSet? Read(ControlPlaneSpec spec)
    {
        var keys = signers();
        var facts = new DnsRenderInputs(
            BuiltInManifestSets.Authorities(keys, revisions),
            BuiltInManifestSets.ApiServerVersions(spec, keys, revisions, nodes.List()),
            kubeNodes.List()
        );
        return DnsManifests.Render(spec, facts);
    }
}
