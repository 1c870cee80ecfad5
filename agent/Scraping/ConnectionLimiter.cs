using System.Net;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Limits the concurrent connections to the metrics port, to protect the agent's other work. At the limit, a new client displaces the
/// oldest unauthorized client, so that clients without credentials can't lock others out.
/// </summary>
internal sealed class ConnectionLimiter(TimeProvider time)
{
    internal const int All = 32;

    /// <summary>
    /// The maximum number of unauthorized connections from one address while the metrics port is at its connection limit. It keeps a flood
    /// from that address from delaying other clients.
    /// </summary>
    internal const int ForOneAddress = 12;

    /// <summary>
    /// The minimum time for which a metrics connection can't be displaced by a new client: enough for a handshake, a request and the access
    /// review. A rejected client also counts against the connection limit for this long. That throttles how often unauthorized clients can
    /// cause work for the agent and the API server.
    /// </summary>
    internal static readonly TimeSpan Least = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();

    /// <summary>The metrics connections that count against the limit, oldest first.</summary>
    private readonly List<ConnectionPermit> _taken = [];

    /// <summary>Waits until the limit of concurrent connections admits another metrics client.</summary>
    /// <returns>Null if the client's address has reached its limit.</returns>
    public async Task<ConnectionPermit?> TakeAsync(IPAddress from, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (HasItsShare(from))
                return null;
            if (TryTake(from) is { } place)
                return place;
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>Frees a metrics client's connection for the next one. Does nothing if another client has already displaced it.</summary>
    public void GiveBack(ConnectionPermit place)
    {
        lock (_gate)
            _taken.Remove(place);
    }

    private bool HasItsShare(IPAddress from)
    {
        lock (_gate)
            return _taken.Count == All && _taken.Count(place => !place.IsAuthorized && place.From.Equals(from)) >= ForOneAddress;
    }

    private ConnectionPermit? TryTake(IPAddress from)
    {
        ConnectionPermit? lost = null;
        var place = new ConnectionPermit(from, time.GetTimestamp());
        lock (_gate)
        {
            if (_taken.Count == All)
            {
                lost = _taken.Find(other => !other.IsAuthorized && time.GetElapsedTime(other.Since) >= Least);
                if (lost is null)
                    return null;
                _taken.Remove(lost);
            }

            _taken.Add(place);
        }

        lost?.Lose();
        return place;
    }
}
