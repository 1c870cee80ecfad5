using System.Globalization;
using Cpctl.KubeClient;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    /// <summary>Reads the running member's database quota from its metrics; null if it has no quota or does not report one.</summary>
    public async Task<long?> QuotaAsync(CancellationToken cancellationToken) =>
        (await MetricsAsync(["etcd_server_quota_backend_bytes"], cancellationToken)).Values.FirstOrDefault() is > 0 and var bytes
            ? (long)bytes
            : null;

    /// <summary>Reads the Prometheus series whose names start with one of the prefixes, from the member's client port.</summary>
    /// <returns>The values by name and labels, as etcd prints them.</returns>
    public async Task<IReadOnlyDictionary<string, double>> MetricsAsync(IReadOnlyList<string> prefixes, CancellationToken cancellationToken)
    {
        var series = new Dictionary<string, double>(StringComparer.Ordinal);
        using var deadline = new TimeoutToken(_timeouts.Change, cancellationToken);
        try
        {
            using var text = new StreamReader(await _http.Value.GetStreamAsync(new Uri(Endpoint, "/metrics"), deadline.Token));
            while (await text.ReadLineAsync(deadline.Token) is { } line)
            {
                if (
                    prefixes.Any(prefix => line.StartsWith(prefix, StringComparison.Ordinal))
                    && line.LastIndexOf(' ') is > 0 and var space
                    && double.TryParse(line.AsSpan(space + 1), CultureInfo.InvariantCulture, out var value)
                    && double.IsFinite(value)
                )
                {
                    series[line[..space]] = value;
                }
            }
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new EtcdException(EtcdFailureKind.Unreachable, Endpoint, $"its metrics can't be read: {e.Message}");
        }

        return series;
    }
}
