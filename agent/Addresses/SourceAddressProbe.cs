using System.Net;
using System.Net.Sockets;
using Cpctl.KubeClient;

namespace Cpctl.Agent.Addresses;

/// <summary>Finds this machine's source address for other hosts by connecting to them.</summary>
internal static class SourceAddressProbe
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>The source address for each of <paramref name="others"/> that accepts a connection.</summary>
    public static async Task<IReadOnlyList<IPAddress>> SourceAddressesAsync(
        IEnumerable<DnsEndPoint> others,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var found = await Task.WhenAll(others.Select(other => SourceAddressesAsync(other, time, cancellationToken)));
        return [.. found.OfType<IPAddress>()];
    }

    private static async Task<IPAddress?> SourceAddressesAsync(DnsEndPoint other, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new TimeoutToken(Limit, time, cancellationToken);
        try
        {
            return await Network.Current.ProbeAsync(other.Host, other.Port, tls: null, limit.Token);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
