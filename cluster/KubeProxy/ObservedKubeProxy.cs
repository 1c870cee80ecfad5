using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.KubeProxy;

/// <summary>The observed state of the cluster's kube-proxy.</summary>
/// <param name="Version">The version of the DaemonSet kube-system/kube-proxy, whoever manages it; null if there is none.</param>
/// <param name="IsOwn">Whether cpctl manages kube-proxy. This stays true if the DaemonSet has been deleted.</param>
public sealed record ObservedKubeProxy(string? Version, bool IsOwn)
{
    /// <summary>The full image name; null if there is no DaemonSet.</summary>
    public string? Image { get; init; }

    /// <summary>The host:port by which kube-proxy reaches the API; null if there is no DaemonSet or cpctl does not manage it.</summary>
    public string? Endpoint { get; init; }

    private static readonly JsonObject DaemonSet = ObjectManifestBuilder.Of(
        "apps/v1",
        "DaemonSet",
        KubeProxyManifests.Name,
        KubeProxyManifests.Namespace
    );

    /// <exception cref="KubernetesApiException">The API server refuses the request.</exception>
    public static async Task<ObservedKubeProxy> ReadAsync(IKubernetesClient client, CancellationToken cancellationToken) =>
        Of(await client.TryGetAsync(DaemonSet, cancellationToken), await ManifestInventory.ReadAsync(client, cancellationToken));

    /// <param name="daemonSet">The live DaemonSet; null if there is none.</param>
    /// <param name="inventory">The list of objects that cpctl manages, which shows whether a missing DaemonSet is cpctl's.</param>
    internal static ObservedKubeProxy Of(JsonObject? daemonSet, ManifestInventory inventory)
    {
        if (daemonSet is null)
            return new(null, inventory.Objects.Any(one => one.Set == KubeProxyManifests.Name && one.Object.Kind == "DaemonSet"));
        var template = daemonSet["spec"]?["template"];
        var image = template?["spec"]?["containers"]?[0]?["image"]?.ToString() ?? "";
        var name = image.Split('@')[0];
        return new(
            name[(name.LastIndexOf(':') + 1)..],
            template?["metadata"]?["annotations"]?[KubeProxyManifests.ConfigAnnotation] is not null
        )
        {
            Image = image,
            Endpoint = daemonSet["metadata"]?["annotations"]?[KubeProxyManifests.EndpointAnnotation]?.ToString(),
        };
    }
}
