using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.HealthChecks;

/// <summary>
/// Searches for a Deployment whose observedGeneration lags, a sign of a stuck controller manager. Reads one page of Deployments per round,
/// so that the cost does not grow with the cluster. A lagging Deployment is then polled until it has caught up.
/// </summary>
internal sealed class StuckDeploymentFinder(IKubernetesClient client)
{
    private const int PageSize = 50;

    private string? _nextPage;
    private Workload? _lagging;

    /// <returns>The Deployment that lags; null if this round found none.</returns>
    public async Task<Workload?> NextAsync(CancellationToken cancellationToken)
    {
        if (_lagging?.Metadata is { } known)
        {
            var current = await client.TryGetAsync(ResourceTypes.Deployments, known.Namespace, known.Name!, cancellationToken);
            return _lagging = current is not null && Lags(current) ? current : null;
        }

        // Clear the continue token before the request, so that a failure restarts the search: the token may have expired.
        var options = new ListOptions { Limit = PageSize, Continue = _nextPage };
        _nextPage = null;
        var page = await client.ListAsync(ResourceTypes.Deployments, null, options, cancellationToken);
        _nextPage = page.Metadata.Continue is { Length: > 0 } next ? next : null;
        return _lagging = page.Items.FirstOrDefault(Lags);
    }

    /// <summary>
    /// Whether the controller manager has not observed the Deployment's last change. A Deployment whose ReplicaSet the API rejected does
    /// not count: the controller manager did process it and set Progressing=False, but left observedGeneration behind.
    /// </summary>
    private static bool Lags(Workload deployment) =>
        deployment is { IsUnobserved: true, Metadata.DeletionTimestamp: null }
        && !deployment.Status.Conditions.Any(condition => condition is { Type: "Progressing", Status: ConditionStatus.False });
}
