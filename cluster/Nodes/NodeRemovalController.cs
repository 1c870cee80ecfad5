using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Removes nodes at a user's request (remove or replace), and dead nodes whose Node object was deleted. For a control-plane node, the
/// membership controller removes the etcd member first; this controller then deletes the node's objects. Runs in the leading operator.
/// </summary>
public sealed partial class NodeRemovalController : KeyedController<string>
{
    /// <summary>The poll interval while a node leaves, because the removal of its etcd member causes no event for the node.</summary>
    private static readonly TimeSpan BusyRequeueAfter = TimeSpan.FromSeconds(1);

    /// <summary>The poll interval for detecting a silent agent, which causes no event.</summary>
    private static readonly TimeSpan IdleRequeueAfter = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    private readonly IKubernetesClient _client;
    private readonly EventRecorder _events;
    private readonly NodeRemovalCaches _caches;
    private readonly ObserveEtcd _observe;
    private readonly Func<SignerSet> _signers;
    private readonly CompromisedNodeEvictor _eviction;

    public NodeRemovalController(
        IKubernetesClient client,
        EventRecorder events,
        NodeRemovalCaches caches,
        ObserveEtcd observe,
        Func<SignerSet> signers,
        TimeProvider time,
        ILogger<NodeRemovalController> logger
    )
        : base(Declaration.Name, time, logger)
    {
        _client = client;
        _events = events;
        _caches = caches;
        _observe = observe;
        _signers = signers;
        _eviction = new CompromisedNodeEvictor(client, signers, time);
        Read(caches.ControlPlanes);
        FollowEach(caches.Nodes, node => node.Metadata.Name!);
        FollowEach(caches.KubeNodes, node => node.Metadata.Name!);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "node-removal",
            Reads: ["ControlPlane"],
            Writes:
            [
                new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["spec.registerNode"], "the request to recreate a deleted Node"),
                new(["Node"], ControllerWriteScope.AnyName, [ControllerWriteScope.Existence], "a removed node's is deleted"),
                MultiWriterDeclarations.Evictions,
                MultiWriterDeclarations.NodeLeave,
                MultiWriterDeclarations.NodeRole,
                MultiWriterDeclarations.NodeTarget,
                MultiWriterDeclarations.NodeObjects,
                MultiWriterDeclarations.Signers,
                MultiWriterDeclarations.EvictedNodes,
                MultiWriterDeclarations.BootstrapTokens,
            ]
        );

    protected override IEnumerable<string> InitialKeys => _caches.Nodes.List().Select(node => node.Metadata.Name!);

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        if (_caches.Nodes.Get(null, name) is { Spec.Evict: true } evicted && await _eviction.RecordAsync(evicted, cancellationToken))
        {
            await ReportAsync(
                evicted,
                EventReasons.NodeEvicted,
                $"{name} is evicted: the keys that it held are rotated once it has left",
                cancellationToken
            );
        }

        if (
            _caches.Nodes.Get(null, name) is null
            && _caches.KubeNodes.Get(null, name) is { } registered
            && !NodeRemovalPlan.IsFromOldCluster(registered, _caches.ControlPlanes.Get(null, ControlPlane.OnlyName))
            && await _eviction.IsEvictedAsync(name, cancellationToken)
        )
        {
            // Delete the Node again: the kubelet of a machine evicted as compromised can re-register it while its certificates work.
            await DeleteNodeAsync(name, cancellationToken);
            return ReconcileResult.Done;
        }

        if (_caches.Nodes.Get(null, name) is { Spec.Role: NodeRoles.Worker } worker)
            return await ForgetWorkerAsync(worker, name, cancellationToken);

        if (_caches.Nodes.Get(null, name) is not { } node || !NodeRemovalPlan.Concerns(node, _caches.KubeNodes.Get(null, name) is not null))
            return ReconcileResult.Done;

        var all = _caches.Nodes.List();
        var view = await _observe(KnownEtcdEndpoints.Of(all, _caches.ControlPlanes.Get(null, ControlPlane.OnlyName)), cancellationToken);
        switch (NodeRemovalPlan.Next(node, _caches.KubeNodes.Get(null, name) is not null, all, view, Time.GetUtcNow()))
        {
            case NodeRemovalStep.MarkNodeLeaving leave:
                await PatchSpecAsync(name, new JsonObject { ["leave"] = true }, cancellationToken);
                await ReportAsync(node, EventReasons.NodeLeaves, $"{name} leaves the control plane: {leave.Reason}", cancellationToken);
                return ReconcileResult.After(BusyRequeueAfter);
            case NodeRemovalStep.RequestReregistration register:
                await PatchSpecAsync(name, new JsonObject { ["registerNode"] = register.Request }, cancellationToken);
                await ReportAsync(
                    node,
                    EventReasons.NodeDeleted,
                    $"the Node of {name} was deleted while its agent reports: its kubelet restarts and recreates it",
                    cancellationToken
                );
                return ReconcileResult.After(BusyRequeueAfter);
            case NodeRemovalStep.NodeReregistered:
                await PatchSpecAsync(name, new JsonObject { ["registerNode"] = null }, cancellationToken);
                return ReconcileResult.Done;
            case NodeRemovalStep.DeleteNodeObjects forget:
                await ForgetAsync(name, cancellationToken);
                await ReportAsync(
                    node,
                    EventReasons.NodeRemoved,
                    $"{name} is no longer a control-plane node: {forget.Reason}",
                    cancellationToken
                );
                return ReconcileResult.Done;
            case NodeRemovalStep.Demote:
                await DemoteAsync(node, name, cancellationToken);
                return ReconcileResult.Done;
            case NodeRemovalStep.Wait:
                return ReconcileResult.After(BusyRequeueAfter);
            default:
                return ReconcileResult.After(IdleRequeueAfter);
        }
    }

    private Task<ControlPlaneNode> PatchSpecAsync(string name, JsonObject spec, CancellationToken cancellationToken) =>
        _client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, name, new JsonObject { ["spec"] = spec }, cancellationToken);

    private async Task<ReconcileResult> ForgetWorkerAsync(ControlPlaneNode worker, string name, CancellationToken cancellationToken)
    {
        var isRegistered = _caches.KubeNodes.Get(null, name) is not null;
        if (worker.Spec.Leave == true)
        {
            // Delete the ControlPlaneNode last: while it exists, an interrupted removal is resumed.
            await DeleteNodeAsync(name, cancellationToken);
            await _client.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken);
            await ReportAsync(worker, EventReasons.NodeRemoved, $"{name} is no longer a worker: it was removed", cancellationToken);
            return ReconcileResult.Done;
        }

        if (WorkerRemovalPlanner.UntilGone(worker, isRegistered, Time.GetUtcNow()) is not { } left)
            return ReconcileResult.Done;

        // Requeue for the time at which the worker will count as gone. Cap the delay: a wrong clock may date a heartbeat years ahead.
        if (left > TimeSpan.Zero)
            return ReconcileResult.After(left < LongestWait ? left : LongestWait);

        await _client.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken);
        await ReportAsync(
            worker,
            EventReasons.NodeRemoved,
            $"{name} is no longer a worker: its Node was deleted, and its agent does not report",
            cancellationToken
        );
        return ReconcileResult.Done;
    }

    /// <summary>
    /// Changes the ControlPlaneNode's role to worker. The node's agent applies the new role whenever it reads the object, even much later.
    /// </summary>
    private async Task DemoteAsync(ControlPlaneNode node, string name, CancellationToken cancellationToken)
    {
        await new SignersSecretStore(_client).RemoveAsync(name, _signers(), cancellationToken);
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["labels"] = new JsonObject { [WellKnownNames.WorkerLabel] = "" },
                ["annotations"] = new JsonObject { [WellKnownNames.RoleChangedAnnotation] = "true" },
            },
            ["spec"] = new JsonObject
            {
                ["role"] = NodeRoles.Worker,
                ["leave"] = null,
                ["targetRevision"] = 0,
            },
        };
        await NodePatch.SendAsync(_client, node, patch, cancellationToken);
    }

    /// <summary>Deletes the node's objects, the ControlPlaneNode last: while that exists, an interrupted removal is resumed.</summary>
    private async Task ForgetAsync(string name, CancellationToken cancellationToken)
    {
        await new SignersSecretStore(_client).RemoveAsync(name, _signers(), cancellationToken);
        await DeleteNodeAsync(name, cancellationToken);
        await _client.DeleteAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken);
    }

    /// <summary>Deletes the Node and then its pods, whose replacements the scheduler could otherwise bind to that Node again.</summary>
    private async Task DeleteNodeAsync(string name, CancellationToken cancellationToken)
    {
        await _client.DeleteAsync(ResourceTypes.Nodes, null, name, cancellationToken);
        if (await new OrphanedPodDeleter(_client, Time).DeleteOnAsync(name, cancellationToken) is { } warning)
        {
            LogStep(Logger, warning);
            TrackedWorkAttempt.Fail(warning);
        }
    }

    private async Task ReportAsync(ControlPlaneNode node, string reason, string message, CancellationToken cancellationToken)
    {
        LogStep(Logger, message);
        await _events.RecordAsync(node, EventSeverity.Normal, reason, message, cancellationToken);
    }

    [LoggerMessage(4135, LogLevel.Information, "{Message}")]
    private static partial void LogStep(ILogger logger, string message);
}

public sealed record NodeRemovalCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes
);
