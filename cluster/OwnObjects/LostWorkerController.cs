using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Rbac;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Recreates, from the operator's cache, the workers' ControlPlaneNodes that were deleted with their CRD. A worker may not do that itself,
/// because deleting its object alone revokes its identity.
/// </summary>
public sealed partial class LostWorkerController : KeyedController<string>
{
    /// <summary>How long after a deletion a missing CRD still explains it. That is enough for another operator to take the lead.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly ConcurrentDictionary<string, (ControlPlaneNode Worker, long At)> _deleted = new(StringComparer.Ordinal);

    /// <summary>The workers that went with the CRD, and are not back yet.</summary>
    private readonly Queue<ControlPlaneNode> _lost = new();

    public LostWorkerController(
        IKubernetesClient client,
        Informer<ControlPlaneNode> nodes,
        TimeProvider time,
        ILogger<LostWorkerController> logger
    )
        : base(Declaration.Name, time, logger)
    {
        (_client, _nodes) = (client, nodes);
        nodes.Subscribe(See);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "lost-workers",
            Reads: ["CustomResourceDefinition"],
            Writes:
            [
                MultiWriterDeclarations.NodeObjects,
                MultiWriterDeclarations.AgentRoles,
                new(["ControlPlaneNode"], ControllerWriteScope.AnyName, ["status"], "a worker's last report")
                {
                    Subset = "after it was recreated",
                },
            ]
        );

    public override async Task RunAsync(CancellationToken cancellationToken)
    {
        // Since this operator last led, another may have restored a worker, and a user may have removed it.
        _lost.Clear();

        // The last leader may have stopped between a worker's object and its role.
        await _nodes.WaitForSyncAsync(cancellationToken);
        foreach (var worker in _nodes.List().Where(IsSilentSinceItsReturn))
            await ClusterRbac.GrantAgentAsync(_client, worker, cancellationToken);

        await base.RunAsync(cancellationToken);
    }

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        // Judge only the deletions that were seen before the CRD is read.
        var seen = _deleted.ToArray();
        var defined = await _client.DefinedAtAsync(ResourceTypes.ControlPlaneNodes, cancellationToken);
        var isNew = Time.GetUtcNow() - defined < NodeCrdAge.Complete;
        foreach (var (_, one) in seen.OrderBy(entry => entry.Key, StringComparer.Ordinal).Where(_deleted.TryRemove))
        {
            if (IsRecent(one.At) && (defined is null || (isNew && one.Worker.Metadata.CreationTimestamp < defined)))
                _lost.Enqueue(one.Worker);
        }

        for (; defined is not null && _lost.TryPeek(out var worker); _lost.Dequeue())
            await RestoreAsync(worker, cancellationToken);

        return _lost.Count > 0 ? ReconcileResult.After(PollInterval) : ReconcileResult.Done;
    }

    internal void See(InformerChange<ControlPlaneNode> change)
    {
        // A later object of that name decides from now on, also if it is removed.
        var name = change.Object.Metadata.Name!;
        _deleted.TryRemove(name, out _);
        if (change is not { Type: WatchEventType.Deleted, Object.Spec: { Role: NodeRoles.Worker, Leave: not true, Evict: not true } })
            return;

        // A standby operator never reconciles, so it forgets here.
        foreach (var old in _deleted.Where(entry => !IsRecent(entry.Value.At)))
            _deleted.TryRemove(old);
        _deleted[name] = (change.Object, Time.GetTimestamp());
        Pending.Add(Name);
    }

    private static bool IsSilentSinceItsReturn(ControlPlaneNode node) =>
        NodeUids.Of(node).Count() > 1 && !(node.Status?.LastHeartbeat > node.Metadata.CreationTimestamp);

    private bool IsRecent(long at) => Time.GetElapsedTime(at) <= Recent;

    private async Task RestoreAsync(ControlPlaneNode lost, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string>(lost.Metadata.Annotations?.AsEnumerable() ?? [], StringComparer.Ordinal);
        annotations[WellKnownNames.FormerUidsAnnotation] = string.Join(',', NodeUids.Of(lost));
        var metadata = new ObjectMeta
        {
            Name = lost.Metadata.Name,
            Labels = lost.Metadata.Labels,
            Annotations = annotations,
        };
        await _client.TryCreateAsync(ResourceTypes.ControlPlaneNodes, lost with { Metadata = metadata, Status = null }, cancellationToken);
        var stored = await _client.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, metadata.Name!, cancellationToken);

        // Another machine may have joined by that name meanwhile.
        if (stored is null || !NodeUids.Of(stored).Contains(lost.Metadata.Uid, StringComparer.Ordinal))
            return;

        // Without its last report, a worker that is off would look like one that tries a change, and rollouts would wait for it.
        if (stored.Status is null && lost.Status is { } status)
        {
            var patch = new JsonObject { ["status"] = JsonSerializer.SerializeToNode(status, ApiJson.Default.ControlPlaneNodeStatus) };
            await _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, metadata.Name!, patch, cancellationToken);
        }

        // The old object owned the agent's role, so the garbage collector deletes that.
        await ClusterRbac.GrantAgentAsync(_client, stored, cancellationToken);
        LogRestored(Logger, metadata.Name!);
    }

    [LoggerMessage(6318, LogLevel.Warning, "The ControlPlaneNode of worker {Node} was deleted together with its definition; recreated.")]
    private static partial void LogRestored(ILogger logger, string node);
}
