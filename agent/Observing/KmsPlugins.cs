using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Observing;

/// <summary>Probes the KMS plugins that this node's API server needs now or will need.</summary>
/// <param name="ask">
/// Probes one plugin, given its endpoint, the API server's timeout for it, and the id of a key that has already worked (both may be null).
/// Any other key is tested too. If the plugin does not answer, the returned status names that as its problem.
/// </param>
internal sealed class KmsPlugins(Func<string, string?, string?, CancellationToken, Task<KmsPluginStatus>> ask, TimeProvider time)
{
    /// <summary>
    /// The minimum interval between probes. Some plugins call their KMS for each probe, and the KMS may be remote and meter requests.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (KmsPluginStatus Status, long At)> _last = new(StringComparer.Ordinal);

    /// <summary>The status of each plugin, cached for some seconds.</summary>
    /// <param name="spec">The plugin that the spec names; null for none.</param>
    public async Task<IReadOnlyList<KmsPluginStatus>> ObserveAsync(
        IReadOnlyList<string> endpoints,
        KmsSpec? spec,
        CancellationToken cancellationToken
    )
    {
        var plugins = new List<KmsPluginStatus>();
        foreach (var endpoint in endpoints)
        {
            if (!_last.TryGetValue(endpoint, out var last) || time.GetElapsedTime(last.At) >= Interval)
            {
                var triedKey = last.Status is { Problem: null } told ? told.KeyId : null;
                var timeout = spec?.Endpoint == endpoint ? spec.Timeout : null;
                _last[endpoint] = last = (await ask(endpoint, timeout, triedKey, cancellationToken), time.GetTimestamp());
            }

            plugins.Add(last.Status);
        }

        return plugins;
    }
}
