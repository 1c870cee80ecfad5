using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Rotation hooks for the ConfigMap from which extension API servers learn which CAs to trust. kube-apiserver adds its CAs to that
/// ConfigMap but never removes one, so the rotation has to.
/// </summary>
/// <param name="client">A client with the operator's permissions.</param>
/// <param name="kind">The CA that is rotated.</param>
/// <param name="bundle">The bundle's key in the ConfigMap: <see cref="FrontProxies"/> or <see cref="Clients"/>.</param>
internal sealed class ExtensionApiCaHooks(IKubernetesClient client, CaKind kind, string bundle) : IRotationHooks
{
    internal const string FrontProxies = "requestheader-client-ca-file";
    internal const string Clients = "client-ca-file";

    private const string Namespace = "kube-system";
    private const string Name = "extension-apiserver-authentication";

    /// <summary>
    /// Reports which CAs the extension API servers' authentication ConfigMap lists. The rotation treats the ConfigMap like a node, and
    /// waits until it has the new CA.
    /// </summary>
    public async Task<IReadOnlyList<NodeTrustState>> OthersAsync(RotationContext context, CancellationToken cancellationToken) =>
        context.KeyRing.Phase == RotationPhase.Publishing && await ReadAsync(cancellationToken) is { } fingerprints
            ? [new NodeTrustState($"ConfigMap {Namespace}/{Name}", fingerprints, ProducesWith: null, Uses: new HashSet<string>())]
            : [];

    /// <summary>
    /// Removes the rotated-out CAs from the extension API servers' authentication ConfigMap, once API servers no longer add them back.
    /// </summary>
    public async Task FinishAsync(RotationContext context, CancellationToken cancellationToken)
    {
        var ring = context.Signers[kind];
        var trusted = ring.Trusted.Select(authority => authority.Fingerprint).ToHashSet(StringComparer.Ordinal);
        if (await ReadAsync(cancellationToken) is { } fingerprints && fingerprints.Any(other => !trusted.Contains(other)))
        {
            var patch = new JsonObject { ["data"] = new JsonObject { [bundle] = ring.Bundle } };
            await client.MergePatchAsync(ResourceTypes.ConfigMaps, Namespace, Name, patch, cancellationToken);
        }
    }

    private async Task<HashSet<string>?> ReadAsync(CancellationToken cancellationToken)
    {
        var map = await client.TryGetAsync(ResourceTypes.ConfigMaps, Namespace, Name, cancellationToken);
        return map?.Data?.GetValueOrDefault(bundle) is { } pem ? AuthorityBundle.Fingerprints(pem).ToHashSet(StringComparer.Ordinal) : null;
    }
}
