using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Cli.Services;
using Cpctl.Cluster.AddOns;
using Cpctl.Cluster.Admission;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.Drains;
using Cpctl.Cluster.Endpoint;
using Cpctl.Cluster.Events;
using Cpctl.Cluster.HealthChecks;
using Cpctl.Cluster.History;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.KubernetesService;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.Monitoring;
using Cpctl.Cluster.Nodes;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Cluster.Spares;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Pools;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Schedule;
using Cpctl.Recovery.Status;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Releases;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>Creates the operator's controllers, which each feature's project defines, and gives each the caches it reads.</summary>
/// <param name="administrate">Runs work with a short-lived admin client. The string is part of the user name in audit logs.</param>
internal sealed class OperatorControllerFactory(
    IKubernetesClient client,
    Func<string, Func<KubernetesClient, Task>, Task> administrate,
    OperatorMetrics metrics,
    OperatorProblemTracker state,
    CliServices services,
    NodeIdentity identity,
    ILoggerFactory loggers
) : IDisposable
{
    private readonly List<IDisposable> _disposables = [];
    private readonly LocalSignerSetCache _signers = new(services.Paths);

    /// <summary>Creates the controller that restores cpctl's CRDs and RBAC roles. It must work without informers or a Lease.</summary>
    public CpctlObjectsController ComposeOwnObjects(Func<OperatorStatus> status) =>
        new(
            client,
            work => administrate("operator", work),
            new ApiObjectsFromDiskRestorer(services.Paths, identity),
            status,
            BuildInfo.Version,
            services.Time,
            Log<CpctlObjectsController>()
        );

    /// <summary>Creates the caches and the controllers that subscribe to them. The caller runs both.</summary>
    public OperatorComponents Compose()
    {
        var (paths, time) = (services.Paths, services.Time);
        var caches = new ClusterCaches(client, new NodeClocks(time), _signers.Current, time, loggers);
        var recorder = new EventRecorder(client, ComponentNames.Operator, identity.Name, time, Log<EventRecorder>());

        // Every operator instance runs this controller, and the one on the node of etcd's leader acts. It can't depend on the operators'
        // Lease, because a full etcd database also rejects Lease renewals.
        var maintenance = new MaintenanceController(
            caches.ControlPlanes,
            caches.Nodes,
            identity,
            EtcdCredentialFiles.Operator(paths),
            new MaintenanceReporter(client, recorder, Log<MaintenanceReporter>()),
            time
        );
        var leader = ComposeLeader(caches, recorder);
        _disposables.AddRange(leader.OfType<IDisposable>());
        return new OperatorComponents(caches, [maintenance], leader);
    }

    public void Dispose() => _disposables.ForEach(disposable => disposable.Dispose());

    private ILogger<T> Log<T>() => loggers.CreateLogger<T>();

    private IController[] ComposeLeader(ClusterCaches caches, EventRecorder recorder)
    {
        var (paths, time) = (services.Paths, services.Time);
        var identities = new NodeIdentityController(
            client,
            caches.Nodes,
            caches.KubeNodes,
            _signers.Required,
            identity.Endpoint,
            time,
            Log<NodeIdentityController>()
        );
        var progress = new RolloutDecisionStore();
        var upgrades = UpgradeBackupCoordinator.Of(caches.Revisions, caches.Nodes, caches.Backups, progress, time);
        var cluster = ComposeCluster(caches, recorder, progress, upgrades);
        var members = Owned(new EtcdClientPool(EtcdCredentialFiles.Operator(paths)));
        var nodes = new NodeRemovalCaches(caches.ControlPlanes, caches.Nodes, caches.KubeNodes);
        ObserveEtcd observe = new ClusterObserver(members).ObserveAsync;
        var removal = new NodeRemovalController(client, recorder, nodes, observe, _signers.Required, time, Log<NodeRemovalController>());
        var spares = new SpareController(client, recorder, nodes, observe, time, Log<SpareController>());
        var rotation = new RotationController(
            client,
            recorder,
            caches.ControlPlanes,
            caches.Nodes,
            caches.KubeNodes,
            new ReencryptionClients(
                new EtcdValueReader(EtcdCredentialFiles.Operator(paths), () =>
                    KnownEtcdEndpoints.Of(caches.Nodes.List(), caches.ControlPlanes.Get(null, ControlPlane.OnlyName))
                ),
                work => administrate("encryption", work)
            ),
            number => caches.Revisions.Find(number) is { } revision ? RevisionKeys.Of(revision) : null,
            new OperatorNodeIdentity(identity.Name, () => SealingKey.LoadOrCreate(paths), _signers.Required, identity.Endpoint),
            time,
            Log<RotationController>()
        );
        BackupMetrics.Observe(metrics.Meter, caches.ControlPlanes, metrics.Leads, caches.Clocks.OffsetOf, time);
        var backup = new BackupController(
            client,
            recorder,
            caches.ControlPlanes,
            caches.Nodes,
            caches.Backups,
            upgrades,
            time,
            Log<BackupController>()
        );
        return
        [
            identities,
            rotation,
            removal,
            spares,
            backup,
            new StatusCopyController(client, caches.ControlPlanes, caches.ConfigMaps, time, Log<StatusCopyController>()),
            new LostWorkerController(client, caches.Nodes, time, Log<LostWorkerController>()),
            new MembershipController(
                client,
                recorder,
                caches.ControlPlanes,
                caches.Nodes,
                caches.WantedEtcd,
                EtcdCredentialFiles.Operator(paths),
                time,
                Log<MembershipController>()
            ),
            new StorageMigrationController(
                client,
                work => administrate("storage-migration", work),
                time,
                Log<StorageMigrationController>()
            ),
            new AdmissionReenabler(client, work => administrate("admission", work), time),
            .. cluster,
        ];
    }

    /// <summary>Creates the controllers for revisions, rollouts, status, updates, manifests, nodes and the "kubernetes" Service.</summary>
    private IController[] ComposeCluster(
        ClusterCaches caches,
        EventRecorder recorder,
        RolloutDecisionStore progress,
        UpgradeBackupCoordinator upgrades
    )
    {
        var (paths, time) = (services.Paths, services.Time);
        var meter = metrics.Meter;
        var leads = metrics.Leads;

        // No fallback for cpctl's image is needed here, because bootstrap writes the image name into the ControlPlane object.
        var facts = new ClusterRenderInputs(identity.ClusterId, identity.Endpoint, CpctlImage: "");
        var ofSpec = new SpecRevisionComparison(facts, caches.Nodes.List, time);
        _ = new ClusterMetrics(meter, caches.ControlPlanes, caches.Nodes, caches.Clocks, caches.Revisions, leads);
        _ = new RolloutMetrics(meter, progress, leads, time);
        UpdateMetrics.Observe(meter, caches.ControlPlanes, leads);
        var pool = Owned(new EtcdClientPool(EtcdCredentialFiles.Operator(paths)));
        var probe = Owned(new ApiServerProbe(Path.Combine(paths.PkiDirectory, "ca.crt")));

        var kubeProxy = new KubeProxyInputsReader(client, caches.Nodes, caches.KubeNodes, caches.Revisions, facts, _signers.Current);
        var addons = new AddOnRolloutPlanner(
            client,
            caches.KubeNodes.List,
            kubeProxy.ReadAsync,
            new DnsRenderInputsReader(caches.Nodes, caches.KubeNodes, caches.Revisions, _signers.Current).Read,
            time
        );
        var manifests = new ManifestsController(
            client,
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.ConfigMaps, caches.OtherSecrets),
            work => administrate("manifests", work),
            addons.ReadSetsAsync,
            progress.Waves,
            time,
            Log<ManifestsController>()
        );
        var outcomes = new ClusterHealthRule(client, manifests.Resync, time);
        var addOnWaves = new AddOnController(
            client,
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.RevisionSecrets),
            addons,
            progress.Waves,
            manifests.Resync,
            time,
            Log<AddOnController>()
        );
        manifests.Applied = addOnWaves.Refresh;
        var updates = services.Updates(
            UpdateControllerDependencies.Of(new ReleaseIndexFetcher(client, time).ReadAsync, work => administrate("updates", work), time)
        );
        return
        [
            new ClusterHealthMonitor(outcomes, new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes), time),
            new RevisionController(
                client,
                recorder,
                caches.ForSpec,
                ofSpec,
                new RevisionsOnDisk(paths),
                _signers.Current,
                time,
                Log<RevisionController>()
            ),
            new RolloutController(
                client,
                new(caches.ControlPlanes, caches.Nodes, caches.RevisionSecrets, caches.Revisions),
                new EtcdGateStore(pool),
                progress,
                time,
                Log<RolloutController>()
            )
            {
                BackupDelay = upgrades.Delay,
            },
            new ControlPlaneStatusController(
                client,
                caches.ForSpec,
                caches.Clocks,
                ofSpec,
                progress,
                [
                    outcomes,
                    new ConfigurationRiskNoticeRule(caches.KubeNodes.List),
                    new EndpointReachableRule(caches.Nodes.List),
                    .. BackupController.Conditions(caches.Clocks.OffsetOf),
                    new ManifestsAppliedRule(() => manifests.Report),
                    new NodePoolsConditionRule(() => caches.Pools.HasSynced ? caches.Pools.List() : null, caches.Nodes.List),
                    new SpareNodeNoticeRule(),
                    new UpdateAvailableRule(),
                    new UpdateBlockedRule(),
                ],
                state,
                time,
                Log<ControlPlaneStatusController>()
            ),
            manifests,
            addOnWaves,
            new UpdateController(
                client,
                recorder,
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools, caches.RevisionSecrets, caches.Revisions),
                progress,
                updates,
                time,
                Log<UpdateController>()
            ),
            new TrialController(client, recorder, caches.ForSpec, updates.Verify, time, Log<TrialController>()),
            new NodePoolController(
                client,
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools, caches.OtherSecrets),
                progress.Waves,
                facts.ClusterId,
                time,
                Log<NodePoolController>()
            ),
            new DrainController(
                client,
                new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools),
                time,
                Log<DrainController>()
            ),
            new NodeLabelController(client, caches.ControlPlanes, caches.Nodes, caches.KubeNodes, time, Log<NodeLabelController>()),
            new NodeAddressController(
                client,
                recorder,
                caches.Nodes,
                DuplicateNodeProbe.Of(paths, time).AnswersAsync,
                time,
                Log<NodeAddressController>()
            ),
            new HistoryController(client, caches.ControlPlanes, caches.Nodes, time, Log<HistoryController>()),
            new ServiceEndpointsController(
                client,
                caches.ControlPlanes,
                caches.Nodes,
                probe.IsReadyAsync,
                time,
                Log<ServiceEndpointsController>()
            ),
            new ApiAddressAnnouncer(caches.Nodes.List, ComponentPorts.ServerAnnouncements, time),
            new ClusterEventPublisher(
                caches.ControlPlanes,
                caches.RevisionSecrets,
                caches.Revisions,
                progress,
                new EventQueue(recorder, time)
            ),
        ];
    }

    private T Owned<T>(T disposable)
        where T : IDisposable
    {
        _disposables.Add(disposable);
        return disposable;
    }
}
