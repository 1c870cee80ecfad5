using System.Text.Json.Nodes;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cluster.UpgradeChecks;

/// <summary>
/// Finds the users of APIs that are about to be removed, from objects' managed fields and the API server's request metrics.
/// </summary>
public sealed class RemovedApiUsageFinder(IKubernetesClient api)
{
    /// <summary>The field managers of Kubernetes' own components, which are upgraded with the API and so do not count as clients.</summary>
    private static readonly string[] OwnComponents = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "cpctl"];

    /// <summary>The annotation on flow-control objects that the API server maintains itself, so that no client has to migrate.</summary>
    private const string KeptByServer = "apf.kubernetes.io/autoupdate-spec";

    private const int MostWritersNamed = 5;

    private readonly ServedApiReader _served = new(api);

    public async Task<IReadOnlyList<RemovedApiUsage>> ReadAsync(IReadOnlyList<RemovedApi> apis, CancellationToken cancellationToken) =>
        apis.Count == 0 ? [] : await UsesAsync(apis, await api.GetRawAsync("/metrics", cancellationToken), cancellationToken);

    /// <summary>
    /// Finds the APIs that clients still use and that a Kubernetes release after 1.<paramref name="minor"/> removes. Removals are known
    /// from <see cref="RemovedApiTable"/> and from the API server's metrics.
    /// </summary>
    public async Task<IReadOnlyList<RemovedApiUsage>> ReadUsedAsync(int minor, CancellationToken cancellationToken)
    {
        var metrics = await api.GetRawAsync("/metrics", cancellationToken);
        var known = await UsesAsync([.. RemovedApiTable.Between(minor, int.MaxValue)], metrics, cancellationToken);
        return
        [
            .. known.Where(use => use.IsUsedByClients),
            .. DeprecatedApiMetricsParser
                .Announced(metrics)
                .Where(one => !RemovedApiTable.All.Any(row => row.ApiVersion == one.ApiVersion && row.Resource == one.Resource))
                .Select(one => new RemovedApiUsage(one, 0, Requested: true)),
        ];
    }

    private async Task<IReadOnlyList<RemovedApiUsage>> UsesAsync(
        IReadOnlyList<RemovedApi> apis,
        string metrics,
        CancellationToken cancellationToken
    )
    {
        var requested = DeprecatedApiMetricsParser.Of(metrics);
        var uses = new List<RemovedApiUsage>();
        foreach (var removed in apis)
        {
            if (await UseAsync(removed, cancellationToken) is { } use)
                uses.Add(use with { Requested = requested.Contains((removed.Group, removed.Version, removed.Resource)) });
        }

        return uses;
    }

    /// <returns>The clients' use of the API; null if the cluster does not serve this API version.</returns>
    private async Task<RemovedApiUsage?> UseAsync(RemovedApi removed, CancellationToken cancellationToken)
    {
        if (await _served.VerbsAsync(removed.ApiVersion, removed.Resource, cancellationToken) is not { } verbs)
            return null;

        // A resource that can't be listed, such as TokenReview, is never stored, so there are no objects to inspect.
        if (!verbs.Contains("list", StringComparer.Ordinal))
            return new(removed, 0, Requested: false);

        // Managed fields are visible in every API version. List through the newer one, so that this request does not count as a use of the
        // old one.
        var version =
            removed.Instead is { } instead && await _served.VerbsAsync(instead, removed.Resource, cancellationToken) is not null
                ? instead
                : removed.ApiVersion;
        var (count, writers) = (0, new SortedSet<string>(StringComparer.Ordinal));
        await foreach (var item in UntypedLister.ItemsAsync(api, $"/apis/{version}/{removed.Resource}", cancellationToken))
        {
            var own = WritersIn(item, removed.ApiVersion);
            count += own.Count > 0 ? 1 : 0;
            writers.UnionWith(own);
        }

        return new(removed, count, Requested: false)
        {
            Writers = [.. writers.Take(MostWritersNamed)],
            IsSuperseded = version != removed.ApiVersion && version.StartsWith($"{removed.Group}/", StringComparison.Ordinal),
        };
    }

    /// <summary>The field managers, other than Kubernetes' own, that have written the object through the given API version.</summary>
    internal static IReadOnlyList<string> WritersIn(JsonObject item, string apiVersion) =>
        item["metadata"]?["annotations"]?[KeptByServer] is not null
            ? []
            :
            [
                .. (item["metadata"]?["managedFields"]?.AsArray() ?? [])
                    .Where(entry => (string?)entry?["apiVersion"] == apiVersion)
                    .Select(entry => (string?)entry!["manager"] ?? "unknown")
                    .Except(OwnComponents, StringComparer.Ordinal),
            ];
}

/// <summary>An API that the upgrade's target version no longer serves, and how much it is still used.</summary>
public sealed record RemovedApiReportEntry(
    string ApiVersion,
    string Resource,
    string RemovedIn,
    string? Instead,
    int Objects,
    bool Requested
);
