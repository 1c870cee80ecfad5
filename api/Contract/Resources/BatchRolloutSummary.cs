namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The progress of rolling out a change to workers, a NodePool, registry settings, kube-proxy, DNS or manifests. Changes to the control
/// plane's static pods are not covered: they are rolled out as revisions.
/// </summary>
public sealed record BatchRolloutSummary
{
    public const string Workers = "workers";
    public const string KubeProxy = "kube-proxy";
    public const string Dns = "dns";
    public const string Registries = "registries";
    public const string Manifests = "manifests";
    public const string PoolPrefix = "pool/";

    public const string RollingOut = "rollingOut";
    public const string Paused = "paused";
    public const string Failed = "failed";
    public const string Complete = "complete";

    /// <summary>The ControlPlane annotation with the time of the last retry. Changing it restarts failed rollouts.</summary>
    public const string RetryAnnotation = "cpctl.dev/retry-addons";

    /// <summary>One of workers, pool/NAME (pool/- for nodes without a pool), registries, kube-proxy, dns and manifests.</summary>
    public string Name { get; set; } = "";

    /// <summary>The rollout's phase: rollingOut, paused, failed or complete.</summary>
    public string Phase { get; set; } = RollingOut;

    public string Message { get; set; } = "";

    /// <summary>How many nodes or pods run the new settings.</summary>
    public int Updated { get; set; }

    public int Total { get; set; }

    /// <summary>The nodes whose turn it is to apply the new settings. A worker that is listed here fetches them within seconds.</summary>
    public IReadOnlyList<string> Changing { get; set; } = [];

    public long? ObservedGeneration { get; set; }
}
