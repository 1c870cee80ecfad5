using System.Diagnostics.Metrics;
using System.Net;
using Cpctl.Agent.Addresses;
using Cpctl.Agent.Archiving;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Failover;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Machine;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Registries;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Scraping;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Agent.Undoing;
using Cpctl.Agent.VirtualIP;
using Cpctl.Agent.Worker;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes.Access;
using Cpctl.Api.Kubernetes.Http;
using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Api.Node.Registries;
using Cpctl.Cluster.Endpoint;
using Cpctl.Cluster.KubernetesService;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent;

/// <summary>
/// Composes and runs the parts of the active agent. A worker runs the same loop without etcd and API server, and requests its certificates
/// instead of signing them.
/// </summary>
internal sealed class ActiveAgent : IDisposable
{
    /// <summary>
    /// An API server that has lost its etcd accepts requests but never answers. After this timeout the client tries another.
    /// </summary>
    private static readonly KubernetesClientOptions Requests = new() { RequestTimeout = TimeSpan.FromSeconds(10) };

    /// <summary>The journal rotates at 1 MiB (about 7,000 steps); one old file is kept.</summary>
    private const long JournalLimit = 1 << 20;

    private readonly Stack<IDisposable> _owned = new();
    private readonly IAgentApi _api;
    private readonly StatusReporter _reporter;
    private readonly LocalApiServer _local;
    private readonly AgentLoop _loop;
    private readonly EventQueue _events;
    private readonly ControllerHost _duties;
    private readonly OperatorWatch? _operators;
    private readonly AddressWatch? _address;
    private readonly LeaderWatch? _leader;
    private readonly ServiceRouteWatch? _serviceRoute;
    private readonly AddressHolder? _virtualIP;

    /// <param name="endpoint">Owned by the process: it outlives this agent.</param>
    public ActiveAgent(AgentOptions options, NodeIdentity node, LocalEndpoint endpoint)
    {
        var (paths, time) = (options.Paths, options.Time);
        var logger = options.Loggers.CreateLogger("Cpctl.Agent");
        var isWorker = node.Role == NodeRole.Worker;
        var wakeup = new Wakeup(time);
        var memory = new AgentMemory(paths);
        var view = new LocalView(time);
        var staged = new StagedRevisions(paths, node);
        var journal = Own(new Journal(paths.AgentJournal, time, JournalLimit));
        if (journal.Torn > 0)
            AgentLog.JournalTorn(logger, journal.Torn);
        var cri = Own(new CriClient(paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, time));
        var apiLogger = options.Loggers.CreateLogger("Cpctl.Agent.Api");
        var client = Own(Connect());
        var slotClients = Own(new ApiServerClients(paths, time, logger));
        var manifests = new ManifestDirectory(paths, time);
        var health = Own(
            new PodHealthProbe(
                new ApiServerProof(node.Name, slotClients.Agent, slotClients.Operator, time),
                TokenProof.Of(manifests.Read, slotClients.Agent)
            )
        );

        _api = isWorker
            ? new WorkerApi(client, node, staged, memory, Capabilities, wakeup, time, apiLogger)
            : new AgentApi(client, node, new OwnSigners(paths).Current, wakeup, time, apiLogger);
        var meter = Own(new Meter("Cpctl.Agent"));
        INodeEtcd etcd = isWorker ? new NoEtcd() : Own(new NodeEtcd(paths, node, cri, new EtcdMetrics(meter), time));
        var redirect = isWorker ? null : new ApiServerSlots(paths, time);
        IApiServerSlots slots = redirect is null ? new NoSlots() : redirect;
        _serviceRoute = redirect is null
            ? null
            : new ServiceRouteWatch(
                () => view.Report?.Node.Status?.Components.FirstOrDefault(component => component.Name == ComponentNames.ApiServer)?.Ready,
                redirect.RenewAsync,
                time
            );
        IEtcdFailover failover = isWorker ? new NoFailover() : Own(new EtcdFailover(paths, time, logger));
        var pods = new PodObserver(cri, node.Name);
        var expired = new ExpiredClients(pods, cri, paths, logger);
        var preparation = ServedPreparation.Of(
            client,
            paths,
            node,
            _api,
            () => memory.State.LastGood is { } good ? staged.TryLoad(good) : null,
            expired,
            time,
            logger
        );
        var shutdown = new ShutdownRequest(() => _virtualIP?.Status?.Held == true, wakeup, time);
        var machine = new MachineKeeper(
            paths,
            node,
            _api,
            view,
            new MachineProof(node.Name, manifests, view, Connect, time),
            wakeup.Set,
            time
        );
        _reporter = new StatusReporter(_api, time, logger);
        AgentMetrics.Observe(meter, () => view.Report);
        EndpointMetrics.Observe(meter, endpoint);
        _operators = isWorker
            ? null
            : new OperatorWatch(client, () => _api.ControlPlane, Own(new OperatorProbe()).ProbeAsync, time, logger);
        OperatorWatch.Age.Observe(meter, () => _operators?.Silence.TotalSeconds);
        var exporter = Own(new MetricExporter(meter, RuntimeMetrics.Meter, Own(ProcessMetrics.Of(options.Version, time))));
        var undo = new RevisionUndo(memory, new StagedRevisions(paths, node));
        var hook = new PreStopHook(paths, pods, cri, shutdown, view, time);
        _local = new LocalApiServer(paths, view, exporter.Write, Leave, Undo, shutdown.RenewAsync, hook.RunAsync, time, logger);
        _events = new EventQueue(new EventRecorder(client, "cpctl-agent", node.Name, time, apiLogger), time);
        var news = new NodeEvents(node, () => _api.Node, _events, new WorkMetrics(meter, time));
        var parts = new NodeParts
        {
            Paths = paths,
            Manifests = manifests,
            Cri = cri,
            Preparation = preparation,
            Etcd = etcd,
            Slots = slots,
            Failover = failover,
            Leftovers = new BootstrapLeftovers(paths, node, cri, time),
            KmsPlugins = new KmsPlugins(
                (endpoint, timeout, triedKey, token) => KmsPlugin.ProbeAsync(endpoint, timeout, triedKey, time, token),
                time
            ),
            KubeletTrial = new KubeletTrial(paths, KubeletTrial.HostUptime),
            KubeletPrograms = new KubeletPrograms(
                paths,
                cri,
                new ContainerdContent(paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, time),
                time
            ),
            Registries = new RegistryHostsKeeper(new RegistryHosts(paths, time), cri, time, logger),
            Shutdown = shutdown,
            Memory = memory,
            Journal = journal,
        };
        var reachability = ReachabilityWatch.Of(() => _api.ControlPlane, Path.Combine(paths.PkiDirectory, "ca.crt"), time);
        _loop = new AgentLoop(
            parts,
            new RevisionSource(staged, _api, slots, manifests, memory, logger),
            new NodeObserver(parts, pods, health, new StandbyMarker(paths), options.PodName),
            new StepExecutor(parts, staged, new ExitedContainers(cri, node.Name), new FailureReport(cri, paths)),
            _api,
            new NodeStatusReporter(
                node,
                parts,
                _reporter,
                view,
                news,
                new AgentStatusSources(
                    () => _operators?.Status,
                    () => _virtualIP?.Status,
                    () => reachability.Status,
                    () => machine.Status,
                    Capabilities,
                    options.Version
                ),
                time,
                logger
            ),
            wakeup,
            time,
            logger
        );

        _address = isWorker ? null : new AddressWatch(paths, node, () => memory.State.EtcdEndpoints, journal, time, logger);
        _leader = isWorker ? null : new LeaderWatch(client, memory, undo, Rank, () => _reporter.Problem is null, wakeup.Set, time, logger);
        var archives = isWorker
            ? null
            : new ArchiveKeeper(paths, () => view.Report, () => _api.ControlPlane, journal, news.Enqueue, meter, time, logger);
        ArchiveKeeper.Bytes.Observe(meter, () => archives?.TotalBytes);
        _virtualIP = isWorker ? null : Holder();
        AddressHolder.Held.Observe(meter, () => _virtualIP?.Status is { } status ? Convert.ToDouble(status.Held) : null);
        var credentials = new RegistryCredentialsWatch(client, new KubeletCredentials(paths, time), PullAgain, time, apiLogger);
        var servers = new ServersKeeper(paths, node, () => _api.ControlPlane, time);
        List<IController> duties = [credentials, servers, reachability, machine];
        if (!isWorker)
        {
            duties.AddRange([
                _operators!,
                archives!,
                _virtualIP!,
                NodeMetrics(),
                .. options.Duties(new(client, node, () => _api.ControlPlane)),
            ]);
        }

        foreach (var duty in duties.OfType<IDisposable>())
            Own(duty);
        _duties = new ControllerHost(duties, time, logger);

        // Workers can't sign a serving certificate, so they have no metrics port. The operators export their key metrics.
        ScrapeServer NodeMetrics() =>
            new(
                new IPEndPoint(IPAddress.Parse(node.Ip), ComponentPorts.NodeMetrics),
                () => _api.ControlPlane?.Spec.Metrics.Enabled == true,
                new ScrapeConnection(paths, new AccessReviews(client), exporter.Write, time),
                time,
                logger
            );

        AddressHolder Holder()
        {
            var probe = Own(new ApiServerProbe(Path.Combine(paths.PkiDirectory, "ca.crt"), ServerEligibility.ProbeTimeout));
            var pool = Own(new EtcdMemberPool(EtcdCredentialFiles.Agent(paths), HolderLease.Deadlines));
            return new AddressHolder(
                node.Name,
                new AddressSettings(paths).Read,
                spec => new VirtualAddress(spec, node.Addresses.Split(','), time),
                new HolderLease(pool, () => memory.State.EtcdEndpoints),
                new ServerEligibility(
                    probe.IsReadyAsync,
                    probe.IsListeningAsync,
                    OtherNodes,
                    () => shutdown is { IsActive: true, HoldsAddress: true },
                    time
                ),
                () => memory.State.IsLeaving,
                news.Enqueue,
                time,
                logger
            );
        }

        IEnumerable<string> OtherNodes() =>
            memory
                .State.EtcdEndpoints.Select(url => new Uri(url))
                .Where(url => !url.IsLoopback)
                .Select(url => url.IdnHost)
                .Except([node.Ip], StringComparer.Ordinal);

        KubernetesClient Connect() => new(AgentAccess.Of(paths, node, memory.State.Successor), time, apiLogger, Requests);

        IReadOnlyList<string> Capabilities() => AgentCapabilities.OnNode(endpoint.IsOpen);

        void PullAgain()
        {
            memory.ImageProblem = null;
            wakeup.Set();
        }

        void Leave()
        {
            memory.Update(state => state with { IsLeaving = true });
            wakeup.Set();
        }

        string? Undo()
        {
            var refusal = undo.Undo("an administrator returned this node to the previous revision");
            wakeup.Set();
            return refusal;
        }

        int Rank() => (_api.ControlPlane?.Status?.Etcd?.Members ?? []).Count(member => string.CompareOrdinal(member.Name, node.Name) < 0);
    }

    /// <summary>
    /// Returns when another agent or cluster takes over, or the node's identity changes. The caller must then create a new instance.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] all =
        [
            _loop.RunAsync(stop.Token),
            _api.RunAsync(stop.Token),
            _reporter.RunAsync(stop.Token),
            _events.RunAsync(stop.Token),
            _local.RunAsync(ComponentPorts.Agent, stop.Token),
            _duties.RunAsync(stop.Token),
            .. new[] { _address?.RunAsync(stop.Token), _leader?.RunAsync(stop.Token), _serviceRoute?.RunAsync(stop.Token) }.OfType<Task>(),
        ];
        try
        {
            // Only the loop and the address watch end normally. If any other task ends, restart the whole agent rather than run without it.
            await await Task.WhenAny(all);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // After a hand-over the next agent on this node keeps the virtual address. A stopped agent may have no successor.
            if (_virtualIP is not null && cancellationToken.IsCancellationRequested)
                await _virtualIP.ReleaseAddressAsync();
        }
    }

    public void Dispose()
    {
        while (_owned.TryPop(out var owned))
            owned.Dispose();
    }

    private T Own<T>(T disposable)
        where T : IDisposable
    {
        _owned.Push(disposable);
        return disposable;
    }
}
