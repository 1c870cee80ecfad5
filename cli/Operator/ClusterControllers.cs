using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Http;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.Endpoint;
using Cpctl.Cluster.Events;
using Cpctl.Cluster.KubeProxy;
using Cpctl.Cluster.KubernetesService;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.Monitoring;
using Cpctl.Cluster.Nodes;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.Machines.Drains;
using Cpctl.Machines.Pools;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Updates.Automatic;
using Cpctl.Updates.Releases;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>
/// Composes the operator's controllers for revisions, rollouts, status, updates, manifests, node pools, node labels and addresses, and the
/// Service default/kubernetes.
/// </summary>
internal sealed class ClusterControllers : IDisposable
{
    private readonly List<IDisposable> _disposables = [];

    /// <param name="caches">The caller runs these, even while the operator does not lead.</param>
    /// <param name="reporting">Receives the controllers' events, metrics and problems.</param>
    /// <param name="rules">Condition rules that other features contribute.</param>
    /// <param name="facts">Derived from the identity of the operator's node and from the operator's image.</param>
    /// <param name="administrate">Runs work with a short-lived administrator client; the name appears in audit logs.</param>
    /// <param name="paths">Locates the certificates.</param>
    public ClusterControllers(
        IKubernetesClient client,
        ClusterCaches caches,
        OperatorReporting reporting,
        IReadOnlyList<IConditionRule> rules,
        ClusterFacts facts,
        Func<string, Func<KubernetesClient, Task>, Task> administrate,
        NodePaths paths,
        TimeProvider time,
        ILoggerFactory loggers
    )
    {
        var (recorder, meter, leads, operatorState) = reporting;
        var signers = new OwnSigners(paths);
        var ofSpec = new RevisionOfSpec(facts, caches.Nodes.List, time);
        var progress = new RolloutProgress();
        _ = new ClusterMetrics(meter, caches.ControlPlanes, caches.Nodes, caches.Clocks, caches.Revisions, leads);
        _ = new RolloutMetrics(meter, progress, leads, time);
        UpdateMetrics.Observe(meter, caches.ControlPlanes, leads);
        var pool = Owned(new EtcdMemberPool(EtcdCredentialFiles.Operator(paths)));
        var probe = Owned(new ApiServerProbe(Path.Combine(paths.PkiDirectory, "ca.crt")));

        var kubeProxy = new KubeProxySource(client, caches.Nodes, caches.KubeNodes, caches.Revisions, facts, signers.Current);
        var dns = new DnsSource(caches, signers.Current);
        var manifests = Owned(
            new ManifestsController(
                client,
                caches,
                work => administrate("manifests", work),
                async (wanted, token) => [.. await kubeProxy.ReadSetsAsync(wanted, token), .. dns.ReadSets(wanted.Spec)],
                time,
                loggers.CreateLogger<ManifestsController>()
            )
        );
        All =
        [
            Owned(
                new RevisionController(
                    client,
                    recorder,
                    caches,
                    ofSpec,
                    new RevisionFiles(paths),
                    signers.Current,
                    time,
                    loggers.CreateLogger<RevisionController>()
                )
            ),
            Owned(
                new RolloutController(
                    client,
                    caches,
                    new ClusterObserver(pool).ObserveAsync,
                    progress,
                    time,
                    loggers.CreateLogger<RolloutController>()
                )
            ),
            Owned(
                new ControlPlaneStatusController(
                    client,
                    caches,
                    ofSpec,
                    progress,
                    [
                        new EndpointReachableRule(caches.Nodes.List),
                        .. rules,
                        new ManifestsRule(() => manifests.Report),
                        new NodePoolsRule(() => caches.Pools.HasSynced ? caches.Pools.List() : null, caches.Nodes.List),
                        new UpdateAvailableRule(),
                        new UpdateBlockedRule(),
                    ],
                    operatorState,
                    time,
                    loggers.CreateLogger<ControlPlaneStatusController>()
                )
            ),
            manifests,
            Owned(
                new UpdateController(
                    client,
                    recorder,
                    caches,
                    progress,
                    UpdateSources.Of(new IndexSource(client, time).ReadAsync, work => administrate("updates", work), time),
                    time,
                    loggers.CreateLogger<UpdateController>()
                )
            ),
            Owned(new NodePoolController(client, caches, facts.ClusterId, time, loggers.CreateLogger<NodePoolController>())),
            Owned(new DrainController(client, caches, time, loggers.CreateLogger<DrainController>())),
            Owned(new NodeLabelController(client, caches.Nodes, caches.KubeNodes, time, loggers.CreateLogger<NodeLabelController>())),
            Owned(new NodeAddressController(client, recorder, caches.Nodes, time, loggers.CreateLogger<NodeAddressController>())),
            new ServiceEndpointsController(
                client,
                caches.ControlPlanes,
                caches.Nodes,
                probe.IsReadyAsync,
                time,
                loggers.CreateLogger<ServiceEndpointsController>()
            ),
            new ServerAnnouncer(caches.Nodes.List, ComponentPorts.ServerAnnouncements, time),
            new ClusterEventPublisher(
                caches.ControlPlanes,
                caches.RevisionSecrets,
                caches.Revisions,
                progress,
                new EventQueue(recorder, time)
            ),
        ];
    }

    /// <summary>The controllers to run while the operator leads.</summary>
    public IReadOnlyList<IController> All { get; }

    public void Dispose() => _disposables.ForEach(disposable => disposable.Dispose());

    private T Owned<T>(T disposable)
        where T : IDisposable
    {
        _disposables.Add(disposable);
        return disposable;
    }
}

/// <summary>The channels through which the operator's controllers report.</summary>
/// <param name="Leads">Whether this operator is the leader; only the leader reports cluster metrics.</param>
/// <param name="State">Records whether the status could be written.</param>
internal sealed record OperatorReporting(EventRecorder Recorder, Meter Meter, Func<bool> Leads, OperatorState State);
