using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Drains;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.Nodes;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Pools;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.TestSupport;

/// <summary>A cluster of objects, and this feature's controllers, each run once over what the objects are at that moment.</summary>
internal sealed class FakeCluster
{
    private NodeClocks? _clocks;
    private OperatorProblemTracker? _operatorState;
    private SpecRevisionComparison? _ofSpec;

    public FakeCluster(ControlPlaneSpec spec) =>
        Kubernetes.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new ObjectMeta { Name = "cluster", Generation = 1 },
                Spec = spec,
            }
        );

    public FakeKubernetes Kubernetes { get; } = new() { HasSilentWatches = true };

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero));

    /// <summary>The operator's record of the nodes' clocks, which outlives a single controller run.</summary>
    public NodeClocks Clocks => _clocks ??= new NodeClocks(Time);

    /// <summary>The disk of the node whose operator leads; empty by default.</summary>
    public NodePaths Disk { get; init; } = new("/nonexistent");

    /// <summary>The CA and signing keys on the leading operator's disk; none by default.</summary>
    public SignerSet? Signers { get; set; }

    /// <summary>What the operator knows beside the spec.</summary>
    public ClusterRenderInputs Facts { get; init; } = TestSpecs.Facts;

    public SpecRevisionComparison OfSpec => _ofSpec ??= new(Facts, ListNodes, Time);

    public OperatorProblemTracker OperatorState => _operatorState ??= new OperatorProblemTracker("cp1", Time);

    public RolloutDecisionStore Progress { get; } = new();

    public ManifestReconcileResult? Manifests { get; set; }

    /// <summary>The delay after which the status controller last asked to run again.</summary>
    public TimeSpan? StatusRequeue { get; private set; }

    public FakeGateStore Gate { get; } = new();

    public ClusterView Etcd
    {
        get => Gate.View;
        set => Gate.View = value;
    }

    public ControlPlane ControlPlane => Kubernetes.Get(ResourceTypes.ControlPlanes, null, "cluster");

    /// <summary>Replaces the ControlPlane's spec and increments its generation, as the API server would.</summary>
    public void SetSpec(ControlPlaneSpec spec) =>
        Kubernetes.Put(
            ResourceTypes.ControlPlanes,
            ControlPlane with
            {
                Metadata = ControlPlane.Metadata with { Generation = ControlPlane.Metadata.Generation + 1 },
                Spec = spec,
            }
        );

    /// <summary>Deletes the revisions, as a careless administrator would.</summary>
    public async Task DeleteRevisionsAsync(params long[] numbers)
    {
        foreach (var number in numbers)
        {
            await Kubernetes.DeleteAsync(
                ResourceTypes.Secrets,
                RevisionSecret.Namespace,
                RevisionSecret.NameOf(number),
                TestContext.Current.CancellationToken
            );
        }
    }

    public ControlPlaneNode Node(string name) => Kubernetes.Get(ResourceTypes.ControlPlaneNodes, null, name);

    /// <summary>A node whose agent is well.</summary>
    /// <param name="clock">How far its clock is ahead.</param>
    public void PutNode(
        string name,
        long target,
        long? runs = null,
        long? failed = null,
        bool ready = true,
        string role = NodeRoles.ControlPlane,
        TimeSpan clock = default,
        IReadOnlyList<string>? capabilities = null
    ) =>
        Kubernetes.Put(
            ResourceTypes.ControlPlaneNodes,
            new ControlPlaneNode
            {
                Metadata = new ObjectMeta { Name = name },
                Spec = new ControlPlaneNodeSpec
                {
                    TargetRevision = target,
                    Role = role,
                    Ip = $"10.0.0.{name[^1]}",
                },
                Status = new ControlPlaneNodeStatus
                {
                    CurrentRevision = runs,
                    LastGoodRevision = runs,
                    FailedRevision = failed,
                    FailureReason = failed is null ? null : "kube-apiserver: exit code 1",
                    LastHeartbeat = Time.GetUtcNow() + clock,
                    Capabilities = new AgentCapabilitiesStatus { Names = capabilities ?? AgentCapabilities.All },
                    Components = [new ComponentStatus { Name = "kube-apiserver", Ready = ready }],
                    Certificates =
                    [
                        new CertificateStatus { Name = "apiserver", NotAfter = Time.GetUtcNow().AddDays(int.Parse(name[^1..])) },
                    ],
                },
            }
        );

    private IReadOnlyList<ControlPlaneNode> ListNodes() =>
        Kubernetes.ListAsync(ResourceTypes.ControlPlaneNodes, null, null, default).GetAwaiter().GetResult().Items;

    public IReadOnlyList<Revision> Revisions() =>
        [
            .. Kubernetes
                .ListAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, null, default)
                .GetAwaiter()
                .GetResult()
                .Items.Where(secret => RevisionSecret.NumberOf(secret) is not null)
                .Select(RevisionSecret.Read)
                .OrderBy(revision => revision.Number),
        ];

    public Task ReconcileRevisionsAsync() =>
        ReconcileAsync(caches => new RevisionController(
            Kubernetes.For(RevisionController.Declaration),
            new EventRecorder(Kubernetes, "cpctl-operator", "cp1", Time, NullLogger.Instance),
            caches.ForSpec,
            OfSpec,
            new RevisionsOnDisk(Disk),
            () => Signers,
            Time,
            NullLogger<RevisionController>.Instance
        ));

    public Task ReconcileRolloutAsync() =>
        ReconcileAsync(caches => new RolloutController(
            Kubernetes.For(RolloutController.Declaration),
            new(caches.ControlPlanes, caches.Nodes, caches.RevisionSecrets, caches.Revisions),
            Gate,
            Progress,
            Time,
            NullLogger<RolloutController>.Instance
        ));

    public Task ReconcileStatusAsync() =>
        WithAsync(async caches =>
        {
            using var controller = new ControlPlaneStatusController(
                Kubernetes.For(ControlPlaneStatusController.Declaration),
                caches.ForSpec,
                caches.Clocks,
                OfSpec,
                Progress,
                [
                    new ManifestsAppliedRule(() => Manifests),
                    new NodePoolsConditionRule(caches.Pools.List, caches.Nodes.List),
                    new UpdateAvailableRule(),
                    new UpdateBlockedRule(),
                ],
                OperatorState,
                Time,
                NullLogger<ControlPlaneStatusController>.Instance
            );
            StatusRequeue = (await controller.ReconcileAsync(TestContext.Current.CancellationToken)).RequeueAfter;
        });

    public Task ReconcileLabelsAsync(string name) =>
        WithAsync(async caches =>
        {
            using var controller = new NodeLabelController(
                Kubernetes.For(NodeLabelController.Declaration),
                caches.ControlPlanes,
                caches.Nodes,
                caches.KubeNodes,
                Time,
                NullLogger<NodeLabelController>.Instance
            );
            await controller.ReconcileAsync(name, TestContext.Current.CancellationToken);
        });

    public Task ReconcilePoolsAsync() =>
        ReconcileAsync(caches => new NodePoolController(
            Kubernetes.For(NodePoolController.Declaration),
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools, caches.OtherSecrets),
            Progress.Waves,
            Facts.ClusterId,
            Time,
            NullLogger<NodePoolController>.Instance
        ));

    public Task ReconcileDrainsAsync() =>
        ReconcileAsync(caches => new DrainController(
            Kubernetes.For(DrainController.Declaration),
            new(caches.ControlPlanes, caches.Nodes, caches.KubeNodes, caches.Pools),
            Time,
            NullLogger<DrainController>.Instance
        ));

    public async Task WithAsync(Func<ClusterCaches, Task> work)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var caches = new ClusterCaches(Kubernetes, Clocks, () => Signers, Time, NullLoggerFactory.Instance);
        var running = caches.All.Select(informer => informer.RunAsync(stop.Token)).ToArray();
        await SyncAsync(caches, stop.Token);
        await work(caches);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(running));
    }

    private Task ReconcileAsync(Func<ClusterCaches, ControlPlaneControllerBase> create) =>
        WithAsync(async caches =>
        {
            using var controller = create(caches);
            await controller.ReconcileAsync(TestContext.Current.CancellationToken);
        });

    private static Task SyncAsync(ClusterCaches caches, CancellationToken cancellationToken) =>
        Task.WhenAll(
            caches.ControlPlanes.WaitForSyncAsync(cancellationToken),
            caches.Nodes.WaitForSyncAsync(cancellationToken),
            caches.RevisionSecrets.WaitForSyncAsync(cancellationToken),
            caches.KubeNodes.WaitForSyncAsync(cancellationToken),
            caches.Pools.WaitForSyncAsync(cancellationToken),
            caches.Backups.WaitForSyncAsync(cancellationToken),
            caches.ConfigMaps.WaitForSyncAsync(cancellationToken),
            caches.OtherSecrets.WaitForSyncAsync(cancellationToken)
        );
}
