using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Manifests;

/// <summary>Keeps manifests applied. Runs in the leading operator; revisions and rollouts never wait for it.</summary>
public sealed partial class ManifestsController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>The resync interval, within which deleted objects are recreated.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromMinutes(5);

    /// <summary>The shorter resync interval while pods are missing or being replaced.</summary>
    private static readonly TimeSpan PodPollInterval = TimeSpan.FromMinutes(1);

    private readonly IKubernetesClient _client;
    private readonly Func<Func<IDynamicClient, Task>, Task> _administrate;
    private readonly Func<ControlPlane, CancellationToken, Task<IReadOnlyList<LoadedManifestSet>>> _builtInManifestSets;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly BatchRolloutTracker _board;
    private readonly UnavailableWorkloadDetector _stopped;
    private readonly ILogger _logger;
    private volatile ManifestReconcileResult? _report;
    private int _failures;

    /// <param name="client">The operator's own client.</param>
    /// <param name="caches">The caller runs these caches. kube-proxy and DNS depend on the versions that nodes run.</param>
    /// <param name="administrate">Runs work with a short-lived client that may apply any object.</param>
    /// <param name="builtInManifestSets">Returns the sets that cpctl renders from the spec; they are applied before the user's.</param>
    /// <param name="logger">Receives every problem; the status names only the first few.</param>
    public ManifestsController(
        IKubernetesClient client,
        ManifestCaches caches,
        Func<Func<IDynamicClient, Task>, Task> administrate,
        Func<ControlPlane, CancellationToken, Task<IReadOnlyList<LoadedManifestSet>>> builtInManifestSets,
        BatchRolloutTracker board,
        TimeProvider time,
        ILogger<ManifestsController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        _client = client;
        _administrate = administrate;
        _builtInManifestSets = builtInManifestSets;
        _nodes = caches.Nodes;
        _board = board;
        _stopped = new UnavailableWorkloadDetector(() => KubeNode.HaveNoNetworkPlugin(caches.KubeNodes.List()), time);
        _logger = logger;
        Follow(caches.ControlPlanes, change =>
            ResetBackoffIf(
                change.Previous is not { } previous
                    || previous.Metadata.Generation != change.Object.Metadata.Generation
                    || BuiltInManifestSets.IsEjecting(previous) != BuiltInManifestSets.IsEjecting(change.Object)
                    || BatchRolloutHold.OfSpec(previous)?.Reason != BatchRolloutHold.OfSpec(change.Object)?.Reason
            )
        );

        // Manifests wait for the first node. Later, AddOnController asks for one if a node's change alters kube-proxy or DNS.
        Follow(caches.Nodes, change => BuiltInManifestSets.DependOn(change) && (_report is null || _nodes.List().Count == 1));
        Read(caches.KubeNodes);
        Follow(caches.ConfigMaps, change =>
            ResetBackoffIf(
                (change.Type == WatchEventType.Deleted && _report is not { KeptSets.Count: 0 })
                    || caches
                        .ControlPlanes.List()
                        .Any(one => one.Spec.Manifests.Any(entry => entry.ConfigMap == change.Object.Metadata.Name))
            )
        );
        Follow(caches.Secrets, change =>
            ResetBackoffIf(change.Object.Metadata.OwnerReferences?.Any(owner => owner.Kind == ResourceTypes.ConfigMaps.Kind) == true)
        );
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "manifests",
            Reads: ["ControlPlane", "ControlPlaneNode", "Node", "Secret", "DaemonSet", "Deployment", "Pod"],
            Writes:
            [
                new(
                    ["ConfigMap"],
                    "cpctl-system/manifests-inventory",
                    [],
                    "the objects that it has applied from manifests, and each set's ConfigMap, so that it can [delete those that you "
                        + "give up](manifests.md#what-is-deleted)"
                ),
                new(["objects"], ControllerWriteScope.AnyName, [], "kube-proxy, CoreDNS and your own") { Subset = "in manifests" },
            ]
        );

    /// <summary>The result of the last reconciliation; null before the first.</summary>
    public ManifestReconcileResult? Report => _report;

    /// <summary>The time limit of one reconciliation. It is long, because each one applies every object of every manifest set.</summary>
    protected override TimeSpan Limit => TimeSpan.FromMinutes(5);

    /// <summary>Queues an apply of all manifests. Called when an object has disappeared, or kube-proxy or DNS must change.</summary>
    public void Resync() => Enqueue();

    /// <summary>Called after each reconciliation. Set it before the controller runs.</summary>
    public Action? Applied { get; set; }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        // Publish progress before the slow first apply, because status.rollouts stays empty until every controller has published.
        if (_report is null)
            Publish(controlPlane);
        if (IsBeingInstalled())
            return ReconcileResult.After(ResyncInterval);

        try
        {
            // Read the ControlPlane live: a new leader's cache may lack an already applied manifest set, whose objects would be pruned.
            return await _client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken) is { } present
                ? await ApplyAsync(EffectiveSpec.Of(present), cancellationToken)
                : ReconcileResult.Done;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            _report = new ManifestReconcileResult(0, 0, [$"manifests can't be applied: {e.Message}"], _report?.Kept ?? [])
            {
                KeptSets = _report?.KeptSets ?? [],
            };
            Publish(controlPlane);
            throw;
        }
    }

    private async Task<ReconcileResult> ApplyAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        LoadedManifestSet[] sets =
        [
            .. await _builtInManifestSets(controlPlane, cancellationToken),
            .. await UserManifestLoader.ReadAsync(_client, controlPlane.Spec, cancellationToken),
        ];
        var inventory = ManifestInventory.Of(
            await _client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, ManifestInventory.Name, cancellationToken)
        );
        var (report, waits) = (new ManifestReconcileResult(0, 0, [], []), false);
        if (sets.Length > 0 || inventory.Objects.Count > 0)
        {
            await _administrate(async admin =>
            {
                var run = new ManifestSetApplier(_client, admin)
                {
                    HoldsChanges = ManifestsRollout.Hold(controlPlane, inventory) is not null,
                };
                report = await run.RunAsync(sets, inventory, cancellationToken);
                report = report with { Stopped = _stopped.Observe(run.Workloads) };
                // Poll while workloads lack pods, or while DNS is disabled but kept until a user deletes its (unwatched) ConfigMap.
                waits =
                    run.Workloads.Values.Any(pods => !pods.AreComplete)
                    || report.KeptSets.Any(set => BuiltInManifestSets.Contains(set.Name));
                if (run.Deleted.Count > 0)
                    LogDeleted(_logger, string.Join(", ", run.Deleted));
            });
        }

        foreach (var problem in report.Problems.Except(_report?.Problems ?? [], StringComparer.Ordinal))
            LogProblem(_logger, problem);
        _report = report;
        Publish(controlPlane);
        Applied?.Invoke();
        if (report.Problems.Count > 0)
            return ReconcileResult.After(TimeSpan.FromSeconds(Math.Min(60, 1 << Math.Min(_failures++, 6))));
        _failures = 0;
        return ReconcileResult.After(waits ? PodPollInterval : ResyncInterval);
    }

    /// <summary>
    /// Whether the cluster's only node is still being installed. Manifests must wait then: the API server is still creating the default
    /// RBAC roles that they refer to, and no Kubernetes controller would act on them yet.
    /// </summary>
    private bool IsBeingInstalled() => _nodes.List() is [{ Spec.TargetRevision: 1, Status: null or { LastGoodRevision: null } }];

    private void Publish(ControlPlane controlPlane) =>
        _board.Publish(BatchRolloutControllerKind.Manifests, ManifestsRollout.Lines(controlPlane, _report));

    /// <summary>A watch filter that returns its argument. If true, it resets the back-off, so old failures do not delay a fix.</summary>
    private bool ResetBackoffIf(bool isIt)
    {
        if (isIt)
            _failures = 0;
        return isIt;
    }

    [LoggerMessage(4160, LogLevel.Warning, "Manifests: {Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);

    [LoggerMessage(4161, LogLevel.Information, "Deleted objects that are in no manifest any more: {Names}")]
    private static partial void LogDeleted(ILogger logger, string names);
}

public sealed record ManifestCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes,
    Informer<ConfigMap> ConfigMaps,
    Informer<Secret> Secrets
);
