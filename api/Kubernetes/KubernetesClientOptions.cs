using Cpctl.Api.Kubernetes.Proxies;

namespace Cpctl.Api.Kubernetes;

/// <summary>Time limits of a client.</summary>
public sealed record KubernetesClientOptions
{
    /// <summary>How long connecting to one endpoint may take before the next is tried.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a request may take altogether; watches have their own limits.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a watch may be silent before it ends. Servers send a bookmark about once a minute, of kinds that change now and then.
    /// </summary>
    public TimeSpan WatchIdleTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a connection with requests on it may be silent before the server is pinged. <see cref="Timeout.InfiniteTimeSpan"/> sends
    /// no pings, and saves a timer that wakes the process about once a second: for clients of this machine's servers that do not watch.
    /// </summary>
    public TimeSpan PingAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Applies unless the kubeconfig has a proxy-url. The default ignores the environment: nodes must reach themselves.</summary>
    public ProxyRules Proxies { get; init; } = ProxyRules.None;

    /// <summary>After failing over, the first endpoint is tried again after this time.</summary>
    public TimeSpan ReturnAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a kubeconfig's credential plugin may take; a person may have to do something meanwhile. Requests wait for it beyond their
    /// own limit.
    /// </summary>
    public TimeSpan PluginTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Takes what a credential plugin writes to standard error, as it writes it; null shows it in errors alone.</summary>
    public TextWriter? PluginMessages { get; init; }

    /// <summary>Standard input is a terminal that a credential plugin may ask on.</summary>
    public bool PluginMayAsk { get; init; }

    /// <summary>Answers requests in the place of the network, for a simulation that runs by its own clock; null connects.</summary>
    public HttpMessageHandler? Handler { get; init; }
}
