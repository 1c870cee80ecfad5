using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Observing;

/// <summary>Probes the KMS plugins that this node's API server needs now or will need.</summary>
/// <param name="ask">
/// Probes one plugin, given its endpoint, the API server's timeout for it (or null), and the id of an already tested key (or null). An
/// untested key gets an encrypt/decrypt test. A plugin that does not answer is reported as a problem in the returned status.
/// </param>
internal sealed class KmsPluginObserver(Func<string, string?, string?, CancellationToken, Task<KmsPluginStatus>> ask, TimeProvider time)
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
