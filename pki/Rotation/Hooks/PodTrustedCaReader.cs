using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Hooks;

/// <summary>
/// Checks which CAs pods trust, by the <c>ca.crt</c> mounted beside their service-account token. The controller manager copies the CA
/// bundle that it started with into each namespace's ConfigMap <c>kube-root-ca.crt</c> and into every token Secret. Before Kubernetes 1.21,
/// pods read the Secret.
/// </summary>
internal sealed class PodTrustedCaReader(IKubernetesClient client)
{
    private const string RootMap = "kube-root-ca.crt";
    private const string TokenType = "kubernetes.io/service-account-token";
    private const string Bundle = "ca.crt";

    /// <summary>
    /// Reports where pods would still read an outdated ca.crt: one entry for such ConfigMaps, and one for such token Secrets. Empty if all
    /// are current.
    /// </summary>
    internal async Task<IReadOnlyList<NodeTrustState>> ReadAsync(KeyRing ring, CancellationToken cancellationToken)
    {
        var maps = (await ListAsync(ResourceTypes.ConfigMaps, $"metadata.name={RootMap}", cancellationToken))
            .Where(map => map.Metadata.Name == RootMap)
            .Select(map => ($"ConfigMap {map.Metadata.Namespace}/{RootMap}", map.Data?.GetValueOrDefault(Bundle) ?? ""));
        var secrets = (await ListAsync(ResourceTypes.Secrets, $"type={TokenType}", cancellationToken))
            .Where(secret => secret.Type == TokenType)
            .Select(secret =>
                (
                    $"Secret {secret.Metadata.Namespace}/{secret.Metadata.Name}",
                    Encoding.ASCII.GetString(secret.Data?.GetValueOrDefault(Bundle) ?? [])
                )
            );
        return [.. TrustOf([.. maps], ring), .. TrustOf([.. secrets], ring)];
    }

    private static IEnumerable<NodeTrustState> TrustOf(IReadOnlyList<(string Name, string Pem)> copies, KeyRing ring)
    {
        var accepted = copies.Select(copy => (copy.Name, Keys: AuthorityBundle.Fingerprints(copy.Pem).ToHashSet(StringComparer.Ordinal)));
        var behind = accepted
            .Where(copy =>
                ring.Next is { } next
                    ? !copy.Keys.Contains(next)
                    : copy.Keys.Any(key => !ring.Accepted.Contains(key, StringComparer.Ordinal))
            )
            .ToList();
        if (behind is not [var first, ..])
            return [];

        var name = behind.Count == 1 ? first.Name : $"{first.Name} and {behind.Count - 1} more";
        return [new NodeTrustState(name, first.Keys, ProducesWith: null, Uses: new HashSet<string>())];
    }

    private Task<IReadOnlyList<T>> ListAsync<T>(ResourceType<T> type, string fields, CancellationToken cancellationToken)
        where T : class, IKubeObject => client.ListSelectedAsync(type, null, new ListOptions { FieldSelector = fields }, cancellationToken);
}
