namespace Cpctl.Simulation.Kubernetes;

/// <summary>What all API servers of a world were asked. Health probes are not counted.</summary>
internal sealed class ApiRequests
{
    public long Count { get; set; }

    public long ListedObjects { get; set; }

    /// <summary>The requests that changed something. The plural has no subresource.</summary>
    public List<(TimeSpan At, string User, string Verb, string Plural, string Name)> Writes { get; } = [];
}
