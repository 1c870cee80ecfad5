using Cpctl.KubeClient.Proxies;

namespace Cpctl.KubeClient.Access;

/// <summary>The timeouts, proxy rules and credential plugin settings of a Kubernetes client.</summary>
public sealed record KubernetesClientOptions
{
    /// <summary>How long connecting to one endpoint may take before the next is tried.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a request may take altogether; watches have their own limits.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a watch may be silent before the client ends it. Bookmarks come about once a minute, but only for kinds that change.
    /// </summary>
    public TimeSpan WatchIdleTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a connection with open requests may be silent before the client pings the server. <see cref="Timeout.InfiniteTimeSpan"/>
    /// disables pings and their timer, which wakes the process about once a second. Use that for clients that call only local servers and
    /// open no watches.
    /// </summary>
    public TimeSpan PingAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The rules that choose a proxy, unless the kubeconfig has a proxy-url. The default ignores the proxy environment variables, because a
    /// node must reach its local servers directly.
    /// </summary>
    public ProxySelector Proxies { get; init; } = ProxySelector.None;

    /// <summary>How long after failing over to another API server the client tries the preferred one again.</summary>
    public TimeSpan ReturnAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a kubeconfig's credential plugin may take, including user interaction. It does not count towards a request's timeout.
    /// </summary>
    public TimeSpan PluginTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Receives a credential plugin's standard error as it is written; if null, that output appears only in errors.</summary>
    public TextWriter? PluginMessages { get; init; }

    /// <summary>Whether standard input is a terminal on which a credential plugin may prompt.</summary>
    public bool PluginMayPrompt { get; init; }

    /// <summary>Makes every write a server-side dry run: the API server authorizes, admits and validates it, and stores nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>An HTTP handler that replaces the network in simulations with a fake clock; null uses real connections.</summary>
    public HttpMessageHandler? Handler { get; init; }
}
