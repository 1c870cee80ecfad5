using System.Net;

namespace Cpctl.Agent.Scraping;

/// <summary>
/// Limits concurrent clients, to protect the agent's other work. When all places are taken, a new client replaces the oldest one that is
/// not authorized, so that clients without credentials can't lock others out.
/// </summary>
internal sealed class ConnectionPlaces(TimeProvider time)
{
    internal const int All = 32;

    /// <summary>
    /// The most unauthorized connections from one address while all places are taken, so that a flood from it can't delay other clients.
    /// </summary>
    internal const int ForOneAddress = 12;

    /// <summary>
    /// The minimum time for which a client keeps its place: enough for a handshake, a request and the access review. A rejected client
    /// holds its place for as long, which limits the rate of attempts at the agent and the API server.
    /// </summary>
    internal static readonly TimeSpan Least = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();

    /// <summary>The places that clients hold, oldest first.</summary>
    private readonly List<ConnectionPlace> _taken = [];

    /// <summary>Waits until the limit of concurrent connections admits another metrics client.</summary>
    /// <returns>Null if the client's address has reached its limit.</returns>
    public async Task<ConnectionPlace?> TakeAsync(IPAddress from, CancellationToken cancellationToken)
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
    public void GiveBack(ConnectionPlace place)
    {
        lock (_gate)
            _taken.Remove(place);
    }

    private bool HasItsShare(IPAddress from)
    {
        lock (_gate)
            return _taken.Count == All && _taken.Count(place => !place.IsAuthorized && place.From.Equals(from)) >= ForOneAddress;
    }

    private ConnectionPlace? TryTake(IPAddress from)
    {
        ConnectionPlace? lost = null;
        var place = new ConnectionPlace(from, time.GetTimestamp());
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
