namespace Cpctl.Api.Contract.Resources;

/// <summary>The progress of a change that is no part of a revision: the workers' settings, a pool, kube-proxy or DNS.</summary>
public sealed record RolloutLine
{
    public const string Workers = "workers";
    public const string KubeProxy = "kube-proxy";
    public const string Dns = "dns";
    public const string PoolPrefix = "pool/";

    public const string RollingOut = "rollingOut";
    public const string Paused = "paused";
    public const string Failed = "failed";
    public const string Complete = "complete";

    /// <summary>Changing this annotation of the ControlPlane makes kube-proxy and DNS retry a change that failed.</summary>
    public const string RetryAnnotation = "cpctl.dev/retry-addons";

    /// <summary>What changes: workers, pool/NAME (pool/- for nodes without a pool), kube-proxy or dns.</summary>
    public string Name { get; set; } = "";

    /// <summary>rollingOut, paused, failed or complete.</summary>
    public string Phase { get; set; } = RollingOut;

    public string Message { get; set; } = "";

    /// <summary>How many nodes or pods have the change.</summary>
    public int Updated { get; set; }

    public int Total { get; set; }

    /// <summary>The nodes whose turn it is. A worker that finds its name here fetches its assignment within seconds.</summary>
    public IReadOnlyList<string> Changing { get; set; } = [];

    public long? ObservedGeneration { get; set; }
}
