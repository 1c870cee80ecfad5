namespace Cpctl.Agent.LostObjects;

/// <summary>Recreates deleted API objects from the data on this node's disk.</summary>
public interface IObjectRestorer
{
    /// <summary>A description of the objects that it restores, for log messages.</summary>
    string Kept { get; }

    /// <summary>Checks once for deleted API objects and recreates them. API and disk errors propagate; the caller retries later.</summary>
    Task EnsureAsync(CancellationToken cancellationToken);
}
