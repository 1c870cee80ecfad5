namespace Cpctl.DevCluster.Load;

/// <summary>Records every acknowledged write. A write whose response was lost may or may not exist, and is not checked.</summary>
public sealed class WriteLedger
{
    private readonly Dictionary<string, TimeSpan> _acknowledged = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    public int Count
    {
        get
        {
            lock (_gate)
                return _acknowledged.Count;
        }
    }

    /// <param name="key">The written key, which must be unique.</param>
    /// <param name="at">The time of the acknowledgement, relative to the start of the load.</param>
    public void Acknowledge(string key, TimeSpan at)
    {
        lock (_gate)
            _acknowledged[key] = at;
    }

    /// <summary>Returns the sorted keys of acknowledged writes that are not among <paramref name="present"/>.</summary>
    public IReadOnlyList<string> LostFrom(IReadOnlySet<string> present)
    {
        lock (_gate)
            return [.. _acknowledged.Keys.Where(key => !present.Contains(key)).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the longest gap from an acknowledgement to its watch event; null if there were no writes.</summary>
    /// <param name="events">When a watcher got the first event about each key.</param>
    /// <param name="from">Events before this time are ignored.</param>
    /// <param name="to">Writes after this time are ignored. An earlier write without an event counts as delayed until this time.</param>
    public Gap? LongestDelay(IReadOnlyDictionary<string, TimeSpan> events, TimeSpan from, TimeSpan to)
    {
        lock (_gate)
        {
            return _acknowledged
                .Where(write => write.Value <= to)
                .Select(write => (Acknowledged: write.Value, Seen: events.TryGetValue(write.Key, out var seen) ? seen : to))
                .Where(one => one.Seen > from)
                // The event may arrive before the writer gets its response.
                .Select(one => new Gap(one.Acknowledged, one.Seen > one.Acknowledged ? one.Seen - one.Acknowledged : TimeSpan.Zero))
                .MaxBy(delay => delay.Length);
        }
    }
}
