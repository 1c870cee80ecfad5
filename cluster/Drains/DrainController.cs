using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Drains;

/// <summary>
/// Cordons the nodes that have <c>spec.drain</c> and evicts their pods, and uncordons them when the field is removed. A cordon that cpctl
/// did not set stays. Runs in the leading operator.
/// </summary>
public sealed partial class DrainController : ControlPlaneControllerBase
{
    /// <summary>The annotation that marks a Node as cordoned by cpctl. Its value is the reason.</summary>
    public const string CordonedFor = "cpctl.dev/cordoned-for";

    private static readonly TimeSpan WhileEvicting = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WhileBlocked = TimeSpan.FromSeconds(15);

    private readonly IKubernetesClient _client;
    private readonly DrainCaches _caches;

    /// <summary>Creates the controller. The caller must run the informer caches.</summary>
    public DrainController(IKubernetesClient client, DrainCaches caches, TimeProvider time, ILogger<DrainController> logger)
        : base(Declaration.Name, caches.ControlPlanes, TimeSpan.FromMilliseconds(250), time, logger)
    {
        (_client, _caches) = (client, caches);
        Read(caches.Pools);
        Follow(caches.Nodes, change => (change.Previous?.Spec.Drain ?? change.Object.Spec.Drain) is not null);
        Follow(caches.KubeNodes, change => change.Previous?.Spec?.Unschedulable != change.Object.Spec?.Unschedulable);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "drains",
            Reads: ["ControlPlane", "NodePool"],
            Writes:
            [
                new(
                    ["Node"],
                    ControllerWriteScope.AnyName,
                    ["spec.unschedulable", "metadata.annotations.cpctl.dev/cordoned-for"],
                    "the cordon of a drain"
                ),
                MultiWriterDeclarations.NodeDrain,
                MultiWriterDeclarations.Evictions,
            ]
        );

    /// <summary>The time limit of one reconcile, which may evict the pods of many nodes.</summary>
    protected override TimeSpan Limit => TimeSpan.FromMinutes(5);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        foreach (var kubeNode in _caches.KubeNodes.List().Where(node => node.Metadata.Annotations?.ContainsKey(CordonedFor) == true))
        {
            if (_caches.Nodes.Get(null, kubeNode.Metadata.Name!)?.Spec.Drain is null)
                await CordonAsync(kubeNode, reason: null, cancellationToken);
        }

        var states = new List<string>();
        foreach (var node in _caches.Nodes.List())
        {
            if (node.Spec.Drain is not { } before)
                continue;

            var drain = await AdvanceAsync(node, before, cancellationToken);
            states.Add(drain.State);
            if ((drain.State, drain.Message, drain.Pods?.Count) != (before.State, before.Message, before.Pods?.Count))
            {
                var patched = await NodePatch.SendAsync(
                    _client,
                    node,
                    NodePatch.Of("drain", drain, ApiJson.Default.NodeDrain),
                    cancellationToken
                );
                if (DrainProgress.Of(patched) is { } progress)
                    LogProgress(Logger, progress);
            }
        }

        return states.Contains(NodeDrain.Evicting) ? ReconcileResult.After(WhileEvicting)
            : states.Contains(NodeDrain.Blocked) ? ReconcileResult.After(WhileBlocked)
            : ReconcileResult.Done;
    }

    private async Task<NodeDrain> AdvanceAsync(ControlPlaneNode node, NodeDrain drain, CancellationToken cancellationToken)
    {
        var name = node.Metadata.Name!;
        if (_caches.KubeNodes.Get(null, name) is { } kubeNode && kubeNode.Spec?.Unschedulable != true)
        {
            // Cordon again if a user has uncordoned the node. Restart the drain, because pods may have been scheduled since.
            await CordonAsync(kubeNode, drain.Reason, cancellationToken);
            return drain with { State = NodeDrain.Evicting, Pods = null };
        }

        if (drain.State == NodeDrain.Done)
            return drain;

        var remaining = new List<(Pod, string)>();
        // Evict no pods if the reboot request sets skipDrain, or in a single-node cluster, where the pods have nowhere to go.
        if (node.Spec.Reboot?.SkipDrain != true && _caches.KubeNodes.List().Count > 1)
        {
            var pods = await _client.ListAsync(
                ResourceTypes.Pods,
                null,
                new ListOptions { FieldSelector = $"spec.nodeName={name}" },
                cancellationToken
            );
            foreach (var pod in PodEvictionPlanner.Remaining(drain, pods.Items))
                remaining.Add((pod, await EvictAsync(_client, pod, cancellationToken)));
        }

        var policy = (node.Spec.Pool is { } pool ? _caches.Pools.Get(null, pool) : null)?.Spec.Drain ?? new();
        return PodEvictionPlanner.After(drain, remaining, policy, Time.GetUtcNow());
    }

    /// <returns>Why the pod is still on the node.</returns>
    internal static async Task<string> EvictAsync(IKubernetesClient client, Pod pod, CancellationToken cancellationToken)
    {
        const string stopping = "is stopping";
        if (pod.Metadata.DeletionTimestamp is not null)
            return stopping;

        try
        {
            await client.CreateAsync(ResourceTypes.Evictions(pod.Metadata.Name!), PodEviction.Of(pod), cancellationToken);
            return stopping;
        }
        catch (KubernetesApiException e)
        {
            return e.IsNotFound || e.IsConflict ? stopping
                : e.ServerMessage.Contains("disruption budget", StringComparison.Ordinal) ? "is held by its PodDisruptionBudget"
                : $"can't be evicted: {e.Message}";
        }
    }

    /// <param name="reason">The reason for the cordon; null uncordons the node.</param>
    private Task<KubeNode> CordonAsync(KubeNode node, string? reason, CancellationToken cancellationToken) =>
        _client.MergePatchAsync(
            ResourceTypes.Nodes,
            node,
            new JsonObject
            {
                ["metadata"] = new JsonObject
                {
                    ["resourceVersion"] = node.Metadata.ResourceVersion,
                    ["annotations"] = new JsonObject { [CordonedFor] = reason },
                },
                ["spec"] = new JsonObject { ["unschedulable"] = reason is null ? null : true },
            },
            cancellationToken
        );

    [LoggerMessage(9100, LogLevel.Information, "Drain: {Progress}")]
    private static partial void LogProgress(ILogger logger, string progress);
}

public sealed record DrainCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes,
    Informer<NodePool> Pools
);
