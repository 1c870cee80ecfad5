using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;

namespace Cpctl.Agent.Certificates;

/// <summary>
/// Provides the CA certificates that a worker trusts. They come from its disk, or from the cluster-info ConfigMap if the revision to run
/// needs different CAs.
/// </summary>
internal sealed class WorkerCaProvider(IKubernetesClient client, NodePaths paths)
{
    /// <summary>Returns the CA bundle as PEM, with the signing CA first.</summary>
    /// <param name="wanted">The CAs that the revision needs; null accepts those on disk.</param>
    /// <exception cref="IOException">The published CAs are missing or are not the ones that the revision needs.</exception>
    public async Task<string> SyncAsync(KeyRingStatus? wanted, CancellationToken cancellationToken)
    {
        var own = await File.ReadAllTextAsync(Path.Combine(paths.PkiDirectory, "ca.crt"), cancellationToken);
        if (wanted is null || IsFor(wanted, own))
            return own;

        var info = await client.TryGetAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, cancellationToken);
        return ClusterInfo.AuthoritiesOf(info) is { } published && IsFor(wanted, published)
            ? published
            : throw new KeysPendingException(
                $"this revision needs other CAs than ConfigMap {ClusterInfo.Namespace}/{ClusterInfo.Name} currently contains"
            );
    }

    private static bool IsFor(KeyRingStatus wanted, string bundle) =>
        AuthorityBundle.Fingerprints(bundle) is [var first, ..] all
        && first == wanted.Active
        && all.ToHashSet(StringComparer.Ordinal).SetEquals(wanted.Accepted());
}
