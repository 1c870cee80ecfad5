namespace Cpctl.Simulation.Kubernetes;

/// <summary>What all API servers of a world were asked.</summary>
internal sealed class ApiRequests
{
    /// <summary>The requests that changed something. The plural has no subresource.</summary>
    public List<(TimeSpan At, string User, string Verb, string Plural, string Name)> Writes { get; } = [];
}
