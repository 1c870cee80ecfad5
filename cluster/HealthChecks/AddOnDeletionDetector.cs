using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Detects that the workload of kube-proxy or DNS was deleted, or an object without which its pods stay ready but serve nothing new.
/// </summary>
internal sealed class AddOnDeletionDetector(IKubernetesClient client)
{
    private static readonly (string Set, ResourceType<MetadataOnlyObject> Type, string? Namespace, string Name)[] Needed =
    [
        (ManifestsReference.KubeProxy, Rbac("clusterrolebindings"), null, "cpctl:kube-proxy"),
        (ManifestsReference.Dns, Rbac("clusterrolebindings"), null, "cpctl:coredns"),
        (ManifestsReference.Dns, Rbac("clusterroles"), null, "cpctl:coredns"),
        (ManifestsReference.Dns, ResourceTypes.Any("", "v1", "services", isNamespaced: true), ObservedAddOn.Namespace, "kube-dns"),
    ];

    private int _workloads;
    private HashSet<string> _missing = [];

    /// <summary>
    /// Whether an object has gone since the last call. One that stays away counts once, because the manifests controller retries and
    /// reports what the API server refuses.
    /// </summary>
    public async Task<bool> HasNewDeletionAsync(IReadOnlyList<ObservedAddOn> addOns, CancellationToken cancellationToken)
    {
        HashSet<string> missing = [];
        foreach (var (_, type, ns, name) in Needed.Where(one => addOns.Any(addOn => addOn.Set == one.Set)))
        {
            if (await client.TryGetAsync(type, ns, name, cancellationToken) is null)
                missing.Add($"{type.Plural}/{name}");
        }

        var isNew = addOns.Count < _workloads || !missing.IsSubsetOf(_missing);
        (_workloads, _missing) = (addOns.Count, missing);
        return isNew;
    }

    private static ResourceType<MetadataOnlyObject> Rbac(string plural) =>
        ResourceTypes.Any("rbac.authorization.k8s.io", "v1", plural, isNamespaced: false);
}
