using System.Diagnostics.Metrics;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.State;
using Cpctl.Agent.Undoing;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent;

/// <summary>The agent's dependencies that control-plane nodes and workers share. It owns everything that the agent must dispose.</summary>
internal sealed class SharedAgentServices : IDisposable
{
    /// <summary>
    /// The API client's options. An API server that has lost its etcd accepts requests but never answers, so after the timeout the client
    /// tries another.
    /// </summary>
    private static readonly KubernetesClientOptions Requests = new() { RequestTimeout = TimeSpan.FromSeconds(10) };

    /// <summary>The journal rotates at 1 MiB (about 7,000 steps); one old file is kept.</summary>
    private const long JournalLimit = 1 << 20;

    private readonly Stack<IDisposable> _owned = new();
    private readonly LocalApiProxy _endpoint;

    /// <param name="endpoint">The loopback proxy for the API. The caller disposes it, because it outlives these services.</param>
    /// <param name="api">Creates the role's access to the API. It may use the client, the node's state and the wakeup.</param>
    /// <param name="holdsAddress">Whether this node holds the virtual IP.</param>
    public SharedAgentServices(
        AgentOptions options,
        NodeIdentity node,
        LocalApiProxy endpoint,
        Func<SharedAgentServices, IAgentApi> api,
        Func<bool> holdsAddress
    )
    {
        var (paths, time) = (options.Paths, options.Time);
        Options = options;
        Node = node;
        _endpoint = endpoint;
        Logger = options.Loggers.CreateLogger("Cpctl.Agent");
        ApiLogger = options.Loggers.CreateLogger("Cpctl.Agent.Api");
        Wakeup = new WakeupSignal(time);
        Memory = new AgentStateStore(paths);
        View = new AgentStatusView(time, () => Reporter!.Current);
        Staged = new StagedRevisionStore(paths, node);
        Journal = Own(new PhaseJournal(paths.AgentJournal, time, JournalLimit));
        if (Journal.Torn > 0)
            AgentLog.JournalTorn(Logger, Journal.Torn);
        Cri = Own(new CriClient(paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, time));
        Client = Own(Connect());
        Api = api(this);
        Meter = Own(new Meter("Cpctl.Agent"));
        Exporter = Own(new MetricExporter(Meter, ControllerRuntimeMetrics.Meter, Own(ProcessMetrics.Of(options.Version, time))));
        AgentMetrics.Observe(Meter, () => View.Current);
        LocalApiProxyMetrics.Observe(Meter, endpoint);
        Shutdown = new ShutdownRequest(holdsAddress, Wakeup, time);
        Reporter = new BackgroundStatusSender(Api, options.Failures, time, Logger)
        {
            Heartbeat = node.Role == NodeRole.Worker ? AgentLiveness.WorkerHeartbeat : AgentLiveness.ControlPlaneHeartbeat,
        };
        Undo = new RevisionReverter(Memory, new StagedRevisionStore(paths, node));
        Events = new EventQueue(new EventRecorder(Client, "cpctl-agent", node.Name, time, ApiLogger), time);
        News = new NodeEventRecorder(node, () => Api.Node, Events, new AgentStepMetrics(Meter, time));
    }

    public AgentOptions Options { get; }

    public NodeIdentity Node { get; }

    public ILogger Logger { get; }

    public ILogger ApiLogger { get; }

    public WakeupSignal Wakeup { get; }

    public AgentStateStore Memory { get; }

    public AgentStatusView View { get; }

    public StagedRevisionStore Staged { get; }

    public PhaseJournal Journal { get; }

    public CriClient Cri { get; }

    public KubernetesClient Client { get; }

    public IAgentApi Api { get; }

    public Meter Meter { get; }

    public MetricExporter Exporter { get; }

    public ShutdownRequest Shutdown { get; }

    public BackgroundStatusSender Reporter { get; }

    public RevisionReverter Undo { get; }

    public EventQueue Events { get; }

    public NodeEventRecorder News { get; }

    public KubernetesClient Connect() =>
        new(AgentApiEndpoints.Of(Options.Paths, Node, Memory.State.Successor), Options.Time, ApiLogger, Requests);

    public IReadOnlyList<string> Capabilities() => AgentCapabilities.OnNode(_endpoint.IsOpen);

    public void Dispose()
    {
        while (_owned.TryPop(out var owned))
            owned.Dispose();
    }

    public T Own<T>(T disposable)
        where T : IDisposable
    {
        _owned.Push(disposable);
        return disposable;
    }
}
