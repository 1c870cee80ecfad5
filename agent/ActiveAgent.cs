using Cpctl.Agent.Addresses;
using Cpctl.Agent.Archiving;
using Cpctl.Agent.Certificates;
using Cpctl.Agent.Endpoint;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Grants;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Machine;
using Cpctl.Agent.MainLoop;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Platform;
using Cpctl.Agent.PodNetwork;
using Cpctl.Agent.Registries;
using Cpctl.Agent.Repair;
using Cpctl.Agent.Reporting;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Endpoint;
using Cpctl.Cluster.KubernetesService;
using Cpctl.Cluster.Nodes;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Agent;

/// <summary>
/// The agent that manages the node. Two agents run while one replaces the other, and only the holder of the node's lock file is active. It
/// runs the main loop, the local API and the background controllers of the node's role.
/// </summary>
internal sealed class ActiveAgent : IDisposable
{
    private readonly SharedAgentServices _core;
    private readonly AgentHttpServer _local;
    private readonly AgentLoop _loop;
    private readonly ControllerHost _duties;

    /// <param name="core">The shared dependencies. The new agent takes ownership and disposes them.</param>
    public ActiveAgent(SharedAgentServices core, AgentRoleComponents role)
    {
        _core = core;
        Role = role;
        var (paths, time, node, api, view) = (core.Options.Paths, core.Options.Time, core.Node, core.Api, core.View);
        var pods = new PodObserver(core.Cri, node.Name);
        var parts = Parts(pods);
        var proof = new MachineHealthCheck(
            node.Name,
            parts.Manifests,
            view,
            core.Connect,
            Room(name => name == MachineHealthCheck.PodName),
            time
        );
        var machine = new MachineServiceCoordinator(paths, node, api, view, proof, parts.Gate, core.Wakeup.Set, time);
        core.Reporter.Machine = () => machine.Status;
        var reachability = ApiEndpointMonitor.Of(node.Role, () => api.ControlPlane, Path.Combine(paths.PkiDirectory, "ca.crt"), time);
        var hook = new PreStopHook(paths, pods, core.Cri, core.Shutdown, view, time);
        _local = new AgentHttpServer(
            paths,
            view,
            core.Exporter.Write,
            Leave,
            Undo,
            core.Shutdown.RenewAsync,
            hook.RunAsync,
            time,
            core.Logger
        );
        var sources = new AgentStatusSources(
            () => role.Operators?.Status,
            () => role.VirtualIP?.Status,
            () => reachability.Status,
            () => machine.Status,
            core.Capabilities,
            core.Options.Version
        )
        {
            UnreachableApiServers = () => role.Peers?.Unreachable ?? [],
            Ages = () => [reachability.Age, machine.Age, role.Operators?.StatusAge, role.VirtualIP?.Age, role.Peers?.Age],
        };
        _loop = Loop(parts, pods, sources);

        // Register these metrics on every node. On a worker they have no values.
        OperatorWatch.Age.Observe(core.Meter, () => role.Operators?.Silence.TotalSeconds);
        ArchivePruner.Bytes.Observe(core.Meter, () => role.Archives?.TotalBytes);
        VirtualIPController.Held.Observe(core.Meter, () => role.VirtualIP?.Status is { } status ? Convert.ToDouble(status.Held) : null);

        var credentials = new RegistryCredentialsWatch(core.Client, new(paths, time), core.Memory, PullAgain, time, core.ApiLogger);
        Duties =
        [
            credentials,
            new ApiServerListFileWriter(paths, node, () => api.ControlPlane, time),
            reachability,
            machine,
            new MachineServiceHealthMonitor(paths, core.Options.Failures, time),
            new HostRepairWatch(paths, () => view.Report?.Node.Status?.Phase == AgentPhases.Ready, core.Options.Failures, time),
            ComposePodNetwork(),
            .. role.Duties,
        ];
        foreach (var duty in Duties.OfType<IDisposable>())
            core.Own(duty);
        _duties = new ControllerHost(Duties, core.Options.Failures, time, core.Logger);
    }

    public AgentRoleComponents Role { get; }

    public IReadOnlyList<IController> Duties { get; }

    /// <param name="endpoint">The loopback proxy for the API. The process owns it, and it outlives this agent.</param>
    public static ActiveAgent Of(AgentOptions options, NodeIdentity node, LocalApiProxy endpoint) =>
        node.Role == NodeRole.Worker ? WorkerAgent.Compose(options, node, endpoint) : ControlPlaneAgent.Compose(options, node, endpoint);

    /// <summary>
    /// Runs the agent until another agent replaces it, a cluster restored from a backup replaces this cluster, or the node's identity
    /// changes. To continue, the caller must create a new instance.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var guard = Guard();

        // While this machine may be a clone of another node, run only the local API, which the kubelet probes.
        var held = guard.HoldAsync(stop.Token);
        List<Task> all = [_local.RunAsync(ComponentPorts.Agent, stop.Token)];
        try
        {
            await await Task.WhenAny(held, all[0]);
            all.AddRange([
                // Run the loop on another thread, so that a hung file system can't keep the other tasks from starting.
                Task.Run(() => _loop.RunAsync(stop.Token), CancellationToken.None),
                _core.Api.RunAsync(stop.Token),
                _core.Reporter.RunAsync(stop.Token),
                _core.Events.RunAsync(stop.Token),
                _duties.RunAsync(stop.Token),
                guard.WatchAsync(stop.Token),
                .. Role.Watches.Select(watch => watch(stop.Token)),
            ]);

            // Stop the agent as soon as any task ends, rather than run without it. Only the main loop and watches can end without an error.
            await await Task.WhenAny(all);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll([held, .. all]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Release the virtual IP only if the agent is stopped. If a newer agent on this node takes over, that agent keeps it.
            if (Role.VirtualIP is not null && cancellationToken.IsCancellationRequested)
                await Role.VirtualIP.ReleaseAddressAsync();
        }
    }

    public void Dispose() => _core.Dispose();

    private NodeDependencies Parts(PodObserver pods)
    {
        var (paths, time, node, cri) = (_core.Options.Paths, _core.Options.Time, _core.Node, _core.Cri);
        var preparation = ServedCertificateCheck.Of(
            _core.Client,
            paths,
            node,
            _core.Api,
            () => _core.Memory.State.LastGood is { } good ? _core.Staged.TryLoad(good) : null,
            new ExpiredClientCertRestarter(pods, cri, paths, _core.Logger),
            time,
            _core.Logger
        );
        return new NodeDependencies
        {
            Paths = paths,
            Manifests = new ManifestDirectory(paths, time),
            Cri = cri,
            Preparation = preparation,
            ControlPlane = Role.ControlPlane,
            Gate = _core.Own(new NodeDisruptionGate(node.Name, _core.Api, Role.Gate, () => _core.Memory.State.EtcdEndpoints)),
            Leftovers = new TemporaryEtcdCleaner(paths, node, cri, time),
            KmsPlugins = new KmsPluginObserver(
                (endpoint, timeout, triedKey, token) => KmsPluginProbe.ProbeAsync(endpoint, timeout, triedKey, time, token),
                time
            ),
            KubeletRollbackGuard = new KubeletRollbackGuard(paths, () => AgentHost.Current.Uptime),
            KubeletBinaries = new KubeletBinaryStore(
                paths,
                cri,
                new ContainerdContentClient(paths.WithRuntime(node.RuntimeSocket).RuntimeSocket, time),
                time
            ),
            Registries = new RegistryHostsWriter(new ContainerdRegistryConfig(paths, time), cri, time, _core.Logger),
            Shutdown = _core.Shutdown,
            Checks = new RevisionPreflightChecks(
                paths,
                Room(RevisionPreflightChecks.IsCountedFromDisk),
                new VirtualIPCheck(
                    spec => new LocalVirtualIP(spec, node.Addresses.Split(','), time),
                    _core.Own(new ApiServerProbe(Path.Combine(paths.PkiDirectory, "ca.crt"))).IsReadyAsync,
                    () => Role.VirtualIP?.Status?.Held == true
                ),
                _core.Options.Failures
            ),
            Memory = _core.Memory,
            Journal = _core.Journal,
            Upkeep = new NodeFileMaintenance(
                paths,
                node,
                _core.Memory,
                _core.Staged,
                preparation,
                _core.Options.Failures,
                time,
                _core.Logger
            ),
            Failures = _core.Options.Failures,
        };
    }

    private AgentLoop Loop(NodeDependencies parts, PodObserver pods, AgentStatusSources sources)
    {
        var (paths, time, node, cri, logger) = (_core.Options.Paths, _core.Options.Time, _core.Node, _core.Cri, _core.Logger);
        var slotClients = _core.Own(new ApiServerClients(paths, time, logger));
        var health = _core.Own(
            new PodHealthProbe(
                new LocalApiServerProbe(paths, time).AnswersAsync,
                new ApiServerSmokeTest(node.Name, slotClients.Agent, slotClients.Operator, time),
                ServiceAccountSignerChangeCheck.Of(parts.Manifests.Read, slotClients.Agent)
            )
        );
        return new AgentLoop(
            parts,
            new StagedRevisionProvider(_core.Staged, _core.Api, parts.ControlPlane?.Slots, parts.Manifests, _core.Memory, logger),
            new NodeObserver(parts, pods, health, new StandbyAgentMarker(paths), _core.Options.PodName),
            new StepExecutor(parts, _core.Staged, new ExitedContainerCleanup(cri, node.Name), new RevisionFailureDescriber(cri, paths)),
            _core.Api,
            new NodeStatusReporter(node, parts, _core.Reporter, _core.View, _core.News, sources, time, logger),
            _core.Wakeup,
            time,
            logger
        );
    }

    private PodNetworkController ComposePodNetwork()
    {
        var (paths, time) = (_core.Options.Paths, _core.Options.Time);
        var controller = new PodNetworkController(
            paths,
            _core.Node,
            new Informer<KubeNode>(_core.Client, ResourceTypes.Nodes, new InformerOptions(), time, _core.ApiLogger)
            {
                IsRoutine = PodNetworkController.IsRoutine,
            },
            new PodNetworkSetup(paths, _core.Cri, time),
            () => _core.Memory.State.LastGood is { } good && _core.Staged.ReadSource(good) is { } last ? NodeSettings.Of(last) : null,
            time
        );
        _core.Memory.Prepared = controller.Wake;
        return controller;
    }

    private Func<CancellationToken, Task<NodeCapacity?>> Room(Func<string, bool> isIgnored) =>
        token => NodeCapacity.ReadAsync(_core.Options.Paths, _core.Node.Name, isIgnored, _core.Options.Time, token);

    private ClonedNodeGuard Guard()
    {
        var (paths, time, node, api) = (_core.Options.Paths, _core.Options.Time, _core.Node, _core.Api);
        var probe = DuplicateNodeProbe.Of(paths, time);
        return new ClonedNodeGuard(
            node,
            new ClonedNodeFence(paths, node, _core.Cri, _core.View, time, _core.Logger),
            () => HostAddresses.All,
            (address, token) => probe.AnswersAsync(node.Name, address, token),
            () => api.Assigned is { } spec ? new ControlPlaneNode { Spec = spec, Status = api.Node?.Status } : null,
            _core.Client,
            time
        );
    }

    private void PullAgain()
    {
        _core.Memory.ImageProblem = null;
        _core.Wakeup.Set();
    }

    private void Leave()
    {
        _core.Memory.Update(state => state with { IsLeaving = true });
        _core.Wakeup.Set();
    }

    private string? Undo(bool dryRun)
    {
        var refusal = _core.Undo.Undo("an administrator returned this node to the previous revision", dryRun);
        _core.Wakeup.Set();
        return refusal;
    }
}
