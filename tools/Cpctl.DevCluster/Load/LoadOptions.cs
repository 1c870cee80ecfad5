namespace Cpctl.DevCluster.Load;

/// <summary>The request rates and timeout of a load.</summary>
public sealed record LoadOptions
{
    /// <summary>The total write rate of all etcd writers; 0 for none.</summary>
    public int EtcdWritesPerSecond { get; init; } = 100;

    /// <summary>The number of etcd writers, each with one request in flight.</summary>
    public int EtcdWriters { get; init; } = 8;

    /// <summary>How often each of two clients per member works on shared keys, for the check of linearizability; 0 for never.</summary>
    public int SharedKeyTurnsPerSecond { get; init; }

    /// <summary>The request rate on each route to the API, with one request in flight.</summary>
    public int ApiRequestsPerSecond { get; init; } = 10;

    /// <summary>The custom resource that clients read: cpctl's ControlPlane, or a widget of example.org.</summary>
    public string CustomResourcePath { get; init; } = LoadNamespace.CustomResourcePath;

    /// <summary>A client that waits longer counts its request as failed.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);
}
