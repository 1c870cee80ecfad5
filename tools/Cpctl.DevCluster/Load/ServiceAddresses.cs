using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// Imitates kube-proxy for the Service default/kubernetes: it picks a random published endpoint for each connection. Like kube-proxy, it
/// keeps the last endpoints while the API does not answer.
/// </summary>
public sealed class ServiceAddresses(ApiRoute through, HttpClient http, LoadClock clock)
{
    private volatile string[] _published = [];

    public string Pick() =>
        _published is { Length: > 0 } some
            ? some[RandomNumberGenerator.GetInt32(some.Length)]
            : throw new HttpRequestException("default/kubernetes has no endpoints");

    /// <summary>Reads the endpoints every second until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => PacedLoop.RunAsync(1, _ => ReadAsync(), clock.Time, cancellationToken);

    internal async Task ReadAsync()
    {
        try
        {
            _published = Parse(
                await http.GetStringAsync(
                    new Uri($"https://{through.Host()}:{ComponentPorts.ApiServer}{LoadNamespace.ServiceEndpointsPath}")
                )
            );
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            // The prober of the same route counts the failure.
        }
    }

    internal static string[] Parse(string endpoints)
    {
        using var document = JsonDocument.Parse(endpoints);
        return document.RootElement.TryGetProperty("subsets", out var subsets)
            ?
            [
                .. subsets
                    .EnumerateArray()
                    .SelectMany(subset => subset.TryGetProperty("addresses", out var addresses) ? addresses.EnumerateArray().ToArray() : [])
                    .Select(address => address.GetProperty("ip").GetString()!),
            ]
            : [];
    }
}
