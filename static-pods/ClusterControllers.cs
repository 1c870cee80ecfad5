using System.Diagnostics.Metrics;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.ClusterDns;
using Cpctl.StaticPods.ClusterEndpoint;
using Cpctl.StaticPods.ClusterService;
using Cpctl.StaticPods.Drains;
using Cpctl.StaticPods.Events;
using Cpctl.StaticPods.KubeProxy;
using Cpctl.StaticPods.Manifests;
using Cpctl.StaticPods.Monitoring;
using Cpctl.StaticPods.NodePools;
using Cpctl.StaticPods.Nodes;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Status;
using Cpctl.StaticPods.Updates;
using Cpctl.StaticPods.Updates.Releases;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods;

/// <summary>
/// The operator's controllers of this feature, put together: revisions, rollouts, status, updates, manifests, node pools, node labels and
/// addresses, and the API's service.
/// </summary>
public sealed class ClusterControllers : IDisposable
{
    private readonly List<IDisposable> _disposables = [];

    /// <param name="client">The API.</param>
    /// <param name="caches">Run by the caller, also while the operator does not lead.</param>
    /// <param name="reporting">Where events, metrics and problems of the controllers go.</param>
    /// <param name="rules">What other features add to the conditions.</param>
    /// <param name="facts">From the identity of the operator's node and the image it runs from.</param>
    /// <param name="administrate">Runs work with a client that may do everything for that moment, under a name for audit logs.</param>
    /// <param name="paths">Where certificates are.</param>
    /// <param name="time">Clock.</param>
    /// <param name="loggers">One logger for each controller.</param>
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

    /// <summary>To be run while the operator leads.</summary>
    public IReadOnlyList<IController> All { get; }

    public void Dispose() => _disposables.ForEach(disposable => disposable.Dispose());

    private T Owned<T>(T disposable)
        where T : IDisposable
    {
        _disposables.Add(disposable);
        return disposable;
    }
}

/// <summary>How an operator tells what its controllers do.</summary>
/// <param name="Recorder">Writes Events.</param>
/// <param name="Meter">Takes metrics.</param>
/// <param name="Leads">Whether this operator runs the controllers; the others report no metrics of the cluster.</param>
/// <param name="State">Notes whether the status could be written.</param>
public sealed record OperatorReporting(EventRecorder Recorder, Meter Meter, Func<bool> Leads, OperatorState State);
