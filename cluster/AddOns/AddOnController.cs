using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.AddOns;

/// <summary>
/// Drives the rollouts of kube-proxy and DNS: replaces kube-proxy's pods in batches and reports the progress. The changes to the DaemonSet
/// and Deployment are applied by the manifests controller, which this one triggers. Runs in the leading operator.
/// </summary>
public sealed class AddOnController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The poll interval while an add-on is being rolled out. Pods are not cached, because they are many and rarely matter.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PausedInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromMinutes(5);

    private readonly IKubernetesClient _client;
    private readonly AddOnRolloutPlanner _rollouts;
    private readonly BatchRolloutTracker _board;
    private readonly Action _apply;
    private string _requested = "";

    /// <param name="caches">The informer caches, which the caller runs.</param>
    /// <param name="apply">Makes the manifests controller reconcile.</param>
    public AddOnController(
        IKubernetesClient client,
        AddOnCaches caches,
        AddOnRolloutPlanner rollouts,
        BatchRolloutTracker board,
        Action apply,
        TimeProvider time,
        ILogger<AddOnController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        (_client, _rollouts, _board, _apply) = (client, rollouts, board, apply);
        Follow(caches.ControlPlanes, change => !Equals(BatchRolloutHold.Inputs(change.Previous), BatchRolloutHold.Inputs(change.Object)));
        Follow(caches.Nodes, BuiltInManifestSets.DependOn);
        Follow(caches.KubeNodes, BuiltInManifestSets.DependOn);
        Read(caches.RevisionSecrets);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "addons",
            Reads: ["ControlPlane", "ControlPlaneNode", "Node", "Secret", "ConfigMap", "DaemonSet", "Deployment"],
            Writes: [MultiWriterDeclarations.Evictions]
        );

    /// <summary>Queues a reconciliation, because the workloads of kube-proxy or DNS may have changed.</summary>
    public void Refresh() => Enqueue();

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var decisions = await _rollouts.DecideAsync(controlPlane, cancellationToken);
        BatchRolloutSummary[] lines = [.. decisions.Select(decision => decision.Line).OfType<BatchRolloutSummary>()];
        _board.Publish(BatchRolloutControllerKind.AddOns, lines);

        // Trigger the manifests controller only when the state to apply changes; that controller retries rejected objects itself.
        var objects = decisions.SelectMany(decision => decision.Sets).SelectMany(set => set.Set?.Objects ?? []);
        var request =
            string.Join('\n', decisions.Select(decision => $"{decision.Unapplied} {decision.Sets is [{ Set: null }]}"))
            + BuiltInManifestSets.Hash(string.Concat(objects.Select(one => one.ToJsonString())));
        if (request != _requested)
            _apply();
        _requested = request;

        foreach (var pod in decisions.SelectMany(decision => decision.Replace))
            await ReplaceAsync(pod, cancellationToken);

        var open = decisions.Where(decision => decision.IsOnTrial || decision.LacksRoom).ToArray();
        return ReconcileResult.After(
            open.Length == 0 ? ResyncInterval
            : Array.TrueForAll(open, decision => decision.LacksRoom || decision.Line?.Phase == BatchRolloutSummary.Paused) ? PausedInterval
            : PollInterval
        );
    }

    private async Task ReplaceAsync(Pod pod, CancellationToken cancellationToken)
    {
        try
        {
            await _client.CreateAsync(ResourceTypes.Evictions(pod.Metadata.Name!), PodEviction.Of(pod), cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            // Ignore the error, because the pod is already deleted.
        }
    }
}

public sealed record AddOnCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes,
    Informer<Secret> RevisionSecrets
);
