namespace Cpctl.DevCluster.Load;

/// <summary>Records every attempt on one route while the load runs.</summary>
/// <param name="name">The route's name in reports.</param>
public sealed class RouteLog(string name)
{
    private readonly List<Attempt> _attempts = [];
    private readonly Lock _gate = new();

    public string Name { get; } = name;

    public void Add(Attempt attempt)
    {
        lock (_gate)
            _attempts.Add(attempt);
    }

    /// <summary>Returns a copy of the attempts so far.</summary>
    public IReadOnlyList<Attempt> Attempts()
    {
        lock (_gate)
            return [.. _attempts];
    }

    /// <summary>Summarizes the route's requests between two times, both counted from the start of the load.</summary>
    public RouteSummary Between(TimeSpan from, TimeSpan to) => RouteSummary.Of(Name, Attempts(), from, to);
}
