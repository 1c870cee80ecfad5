using System.Text.Json;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Observation;

/// <summary>
/// Finds out which etcd clusters answer at the known endpoints. For clusters other than the caller's it also reads the epoch, a counter
/// that each restore or recovery increases. Caches the result for a few seconds.
/// </summary>
/// <param name="pool">The connections; their timeouts bound the delay that an unreachable address causes.</param>
public sealed class ClusterEpochProbe(EtcdClientPool pool, TimeProvider time)
{
    private static readonly TimeSpan Fresh = TimeSpan.FromSeconds(3);

    private (AuthoritativeEtcdCluster Choice, ulong? Own, long Epoch, HashSet<string> Asked, long At)? _last;
    private bool _wasAlone;

    /// <summary>
    /// Chooses which etcd cluster to use, because old and restored clusters may both answer, and observes its members. Skips the search
    /// for other clusters while members of the caller's cluster answer at all endpoints, because no other can exist then. Parameters and
    /// exceptions are those of <see cref="ProbeAsync"/>.
    /// </summary>
    public async Task<(AuthoritativeEtcdCluster Choice, ClusterView View)> ObserveAsync(
        ClusterObserver observer,
        IReadOnlyCollection<string> endpoints,
        ulong? own,
        long epoch,
        CancellationToken cancellationToken
    )
    {
        if (_wasAlone && await observer.ObserveAsync(endpoints, cancellationToken) is var seen && IsAlone(seen, endpoints, own))
            return (new AuthoritativeEtcdCluster(own, epoch, [.. endpoints]), seen);

        var choice = await ProbeAsync(endpoints, own, epoch, cancellationToken);
        var view = choice.Of(await observer.ObserveAsync(choice.Endpoints, cancellationToken));
        _wasAlone = IsAlone(view, endpoints, own);
        return (choice, view);
    }

    /// <summary>
    /// Whether a member of the caller's cluster answered at every endpoint. The loopback URL is skipped: it duplicates this node's URL.
    /// </summary>
    internal static bool IsAlone(ClusterView view, IEnumerable<string> endpoints, ulong? own) =>
        view.IsLinearizable
        && view.ClusterId == own
        && endpoints.All(endpoint =>
            endpoint == EtcdUrls.Local
            || view.Members.Any(member =>
                member.Status?.ClusterId == own && string.Equals(member.Info.ClientUrl, endpoint, StringComparison.OrdinalIgnoreCase)
            )
        );

    /// <summary>
    /// Probes the endpoints and, if several etcd clusters answer, chooses the most recently restored or recovered. Does not throw when a
    /// member does not answer.
    /// </summary>
    /// <param name="endpoints">https://host:port.</param>
    /// <param name="own">The cluster that the caller belongs to; null when it belongs to none.</param>
    /// <param name="epoch">The epoch of the caller's cluster, or the highest epoch that the caller knows.</param>
    /// <exception cref="IOException">The client certificate can't be read.</exception>
    /// <exception cref="InvalidDataException">The client certificate is invalid.</exception>
    public async Task<AuthoritativeEtcdCluster> ProbeAsync(
        IReadOnlyCollection<string> endpoints,
        ulong? own,
        long epoch,
        CancellationToken cancellationToken
    )
    {
        if (
            _last is { } last
            && last.Own == own
            && last.Epoch == epoch
            && last.Asked.SetEquals(endpoints)
            && time.GetElapsedTime(last.At) < Fresh
        )
        {
            return last.Choice;
        }
        pool.Refresh();
        var answers = await Task.WhenAll(endpoints.Select(endpoint => QueryAsync(endpoint, own, cancellationToken)));
        var choice = AuthoritativeEtcdCluster.Of(answers, own, epoch);
        _last = (choice, own, epoch, [.. endpoints], time.GetTimestamp());
        return choice;
    }

    private async Task<EndpointClusterEpoch> QueryAsync(string endpoint, ulong? own, CancellationToken cancellationToken)
    {
        ulong? cluster = null;
        try
        {
            var member = pool.At(endpoint);
            cluster = (await member.StatusAsync(cancellationToken)).ClusterId;
            return new EndpointClusterEpoch(
                endpoint,
                cluster,
                cluster == own ? null : EpochIn(await member.GetAsync(WellKnownEtcdKeys.ControlPlane, cancellationToken))
            );
        }
        catch (EtcdException)
        {
            return new EndpointClusterEpoch(endpoint, cluster, null);
        }
    }

    internal static long? EpochIn(EtcdKeyValue? stored)
    {
        if (stored is null)
            return null;
        try
        {
            using var document = JsonDocument.Parse(stored.Value);
            return
                document.RootElement.TryGetProperty("status", out var status)
                && status.TryGetProperty("etcd", out var etcd)
                && etcd.TryGetProperty("epoch", out var epoch)
                && epoch.TryGetInt64(out var number)
                ? number
                : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
