using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Configuration;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Assigns the settings of NodePools and of the ControlPlane to nodes, as <see cref="NodeChangePlanner"/>, <see cref="LabelRollout"/> and
/// <see cref="RegistryRollout"/> decide. Agents never read NodePools, so a node keeps its settings when its pool is invalid or
/// deleted. Runs in the leading operator.
/// </summary>
public sealed partial class NodePoolController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>The interval between periodic reconciles, which are needed because an agent that goes silent causes no event.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan TrialInterval = TimeSpan.FromSeconds(2);

    /// <summary>The interval at which a canary node is checked for missing heartbeats.</summary>
    private static readonly TimeSpan CanaryInterval = TimeSpan.FromSeconds(10);

    private readonly IKubernetesClient _client;
    private readonly Informer<NodePool> _pools;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Informer<KubeNode> _kubeNodes;
    private readonly Informer<Secret> _otherSecrets;
    private readonly MachineSecretCache _secrets;
    private readonly BatchRolloutTracker _board;
    private readonly Guid _clusterId;

    /// <summary>Creates the controller. The caller runs the informer caches.</summary>
    public NodePoolController(
        IKubernetesClient client,
        NodePoolCaches caches,
        BatchRolloutTracker board,
        Guid clusterId,
        TimeProvider time,
        ILogger<NodePoolController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        _client = client;
        _pools = caches.Pools;
        _nodes = caches.Nodes;
        _kubeNodes = caches.KubeNodes;
        _otherSecrets = caches.OtherSecrets;
        _secrets = new MachineSecretCache(client, caches.OtherSecrets);
        _board = board;
        _clusterId = clusterId;
        Follow(caches.ControlPlanes, change =>
            !Equals(BatchRolloutHold.Inputs(change.Previous), BatchRolloutHold.Inputs(change.Object))
            || change.Object.Spec.Updates is not null
        );
        Follow(caches.Pools);
        Follow(caches.Nodes, change =>
            change.Type == WatchEventType.Deleted || !Equals(SignificantFields(change.Previous), SignificantFields(change.Object))
        );
        Follow(caches.KubeNodes);
        Follow(caches.OtherSecrets, change =>
            change.Object.Metadata.Name == RegistryRollout.CredentialsSecret
            || _pools.List().SelectMany(MachineSecretCache.NamedBy).Contains(change.Object.Metadata.Name, StringComparer.Ordinal)
        );
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "node-pools",
            Reads: ["Secret"],
            Writes:
            [
                new(
                    ["ControlPlaneNode"],
                    ControllerWriteScope.AnyName,
                    [
                        "spec.workerSettings",
                        "spec.poolKubelet",
                        "spec.poolRegistries",
                        "spec.poolMachine",
                        "spec.poolLabels",
                        "spec.poolTaints",
                        "metadata.annotations.cpctl.dev/restored",
                        "metadata.annotations.cpctl.dev/marks-trial",
                    ],
                    "what the node has from its pool, and a worker's settings"
                ),
                new(["NodePool"], ControllerWriteScope.AnyName, ["status"], "the progress of the pool's nodes"),
                new(["ControlPlane"], "cluster", ["status.settingsCanaries"], "the nodes that try other changes, or failed with them"),
                MultiWriterDeclarations.NodeTaints,
                MultiWriterDeclarations.NodeLabels,
                MultiWriterDeclarations.NodeDrain,
                MultiWriterDeclarations.NodeReboot,
            ]
        );

    /// <summary>The time limit of one reconcile, which may patch a thousand nodes.</summary>
    protected override TimeSpan Limit => TimeSpan.FromMinutes(5);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        // Wait for the spec's validation: deciding now would end running drains, only to restart them if the spec is valid.
        if (BatchRolloutHold.IsBeingValidated(controlPlane))
            return ReconcileResult.After(ResyncInterval);

        var nodes = _nodes.List();
        var secrets = await _secrets.ReadAsync(_pools.List(), cancellationToken);
        var (views, workers, changes) = Decide(controlPlane, nodes, secrets);
        if (changes.Count > 0 || nodes.Any(HasLeftovers) || views.Exists(view => view.Marks?.Step is BatchRolloutStep.Assign))
        {
            // The cache may lag behind this controller's own writes, so decide again from current objects before acting.
            nodes = await _nodes.TryCatchUpAsync(cancellationToken)
                ? _nodes.List()
                : await NodeClocks.ListNodesAsync(_client, _nodes, cancellationToken);
            (views, workers, changes) = Decide(controlPlane, nodes, secrets);
        }

        var credentials = _otherSecrets.Get(WellKnownNames.SystemNamespace, RegistryRollout.CredentialsSecret)?.Metadata.ResourceVersion;
        var registryTrials = RegistryRollout.Trials(controlPlane, _pools.List(), nodes, Time.GetUtcNow(), credentials);
        var canaries = NodeChangePlanner.Canaries(views, workers, registryTrials, changes);
        await CanaryTracker.StoreAsync(_client, "settingsCanaries", controlPlane.Status?.SettingsCanaries, canaries, cancellationToken);
        foreach (var change in changes)
        {
            await PatchAsync(change.Node, change.Patch(_clusterId), cancellationToken);
            LogChange(Logger, change.Node.Metadata.Name!, change.Text);
        }

        if (changes.Count > 0)
        {
            Enqueue();
            return ReconcileResult.Done;
        }

        foreach (var node in nodes.Where(HasLeftovers))
        {
            var given = await StoreAsync(await GiveRegistriesAsync(node, null, cancellationToken), null, cancellationToken);
            await MarkAsync(given, PoolLabelsAndTaints.None, cancellationToken);
        }

        List<BatchRolloutSummary> lines = workers.Members.Count == 0 ? [] : [workers.Line(controlPlane)];
        var isOnTrial = false;
        foreach (var view in views.OrderBy(view => view.Pool.Metadata.Name, StringComparer.Ordinal))
        {
            var isPool = view.Pool != PoolRollouts.Unpooled;
            var refusal = isPool && view.Problems.Count == 0 ? await MarkAsync(view, cancellationToken) : null;
            isOnTrial |= refusal is null && view is { Problems.Count: 0, Marks.IsOnTrial: true };
            var status = view.Status(_kubeNodes.List(), refusal, Time.GetUtcNow());
            lines.Add(view.Line(controlPlane, status));
            if (isPool)
                await ReportAsync(view.Pool, status, cancellationToken);
        }

        var stop = registryTrials.Select(trial => trial.Stop).FirstOrDefault(step => step is not null);
        if (RegistryRollout.Line(controlPlane, _nodes.List(), Time.GetUtcNow(), credentials, stop) is { } registries)
            lines.Add(registries);
        _board.Publish(BatchRolloutControllerKind.Nodes, lines);
        return ReconcileResult.After(
            isOnTrial ? TrialInterval
            : canaries.Any(canary => !canary.HasLeft) ? CanaryInterval
            : ResyncInterval
        );
    }

    private (List<PoolRollouts> Views, WorkerSettingsRollout Workers, IReadOnlyList<NodeChange> Changes) Decide(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        IReadOnlyDictionary<string, Secret> secrets
    )
    {
        var (kubeNodes, now) = (_kubeNodes.List(), Time.GetUtcNow());
        var pools = PoolRollouts.IsUnpooledManaged(controlPlane, nodes) ? _pools.List().Append(PoolRollouts.Unpooled) : _pools.List();
        var views = pools.Select(pool => PoolRollouts.Of(pool, controlPlane, nodes, kubeNodes, secrets, now)).ToList();
        var workers = WorkerSettingsRollout.Of(controlPlane, _pools.List(), nodes, kubeNodes, now);
        return (views, workers, NodeChangePlanner.Next(controlPlane, views, workers, nodes, kubeNodes, now));
    }

    /// <summary>Whether a node without a pool still has a former pool's registries, labels or taints.</summary>
    private static bool HasLeftovers(ControlPlaneNode node) =>
        node.Spec is { Pool: null } and ({ PoolRegistries: not null } or { PoolLabels: not null } or { PoolTaints: not null })
        || (node.Spec.Pool is null && LabelCanary.Of(node) is not null);

    /// <summary>
    /// Writes the pool's registry settings into the node's spec. The agent applies them only when their rollout
    /// (<see cref="RegistryRollout"/>) reaches the node.
    /// </summary>
    private async Task<ControlPlaneNode> GiveRegistriesAsync(
        ControlPlaneNode node,
        string? registries,
        CancellationToken cancellationToken
    ) =>
        node.Spec.PoolRegistries == registries
            ? node
            : await PatchAsync(node, NodePatch.Of("poolRegistries", registries, ApiJson.Default.String), cancellationToken);

    private async Task<ControlPlaneNode> StoreAsync(ControlPlaneNode node, LabelCanary? trial, CancellationToken cancellationToken) =>
        LabelCanary.Patch(node, trial) is { } patch ? await PatchAsync(node, patch, cancellationToken) : node;

    private Task<ControlPlaneNode> PatchAsync(ControlPlaneNode node, JsonObject patch, CancellationToken cancellationToken) =>
        NodePatch.SendAsync(_client, node, patch, cancellationToken);

    /// <summary>Applies the pool's labels and taints. Returns why the API server rejects them; null if it accepts them.</summary>
    private async Task<string?> MarkAsync(PoolRollouts view, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var node in view.Nodes)
            {
                var given = await GiveRegistriesAsync(node, NodeImageRegistries.Write(view.Pool.Spec.Registries), cancellationToken);
                var trial = view.Marks!.Trials.GetValueOrDefault(node.Metadata.Name!);
                given = await StoreAsync(given, trial, cancellationToken);
                if (trial is { FailedAttempt: not null })
                    await MarkAsync(given, trial.Previous, cancellationToken);
                else if (!view.Marks.Waiting.Contains(node.Metadata.Name!))
                    await MarkAsync(given, PoolLabelsAndTaints.Of(view.Pool.Spec), cancellationToken);
            }

            return null;
        }
        catch (KubernetesApiException e) when (e.Status is HttpStatusCode.UnprocessableEntity or HttpStatusCode.BadRequest)
        {
            return $"the API server rejects the labels or taints: {e.Message} (correct the pool)";
        }
    }

    private async Task MarkAsync(ControlPlaneNode node, PoolLabelsAndTaints marks, CancellationToken cancellationToken)
    {
        if (_kubeNodes.Get(null, node.Metadata.Name!) is not { } kubeNode)
            return;
        if (marks.Before(node.Spec) is { } before)
            node = await PatchAsync(node, before, cancellationToken);
        if (marks.On(kubeNode, node.Spec) is { } patch)
            await _client.MergePatchAsync(ResourceTypes.Nodes, null, node.Metadata.Name!, patch, cancellationToken);
        if (marks.After(node.Spec) is { } after)
            await PatchAsync(node, after, cancellationToken);
    }

    private async Task ReportAsync(NodePool pool, NodePoolStatus status, CancellationToken cancellationToken)
    {
        var patch = JsonSerializer.SerializeToNode(status, ApiJson.Default.NodePoolStatus)!;
        if (pool.Status is { } before && JsonNode.DeepEquals(JsonSerializer.SerializeToNode(before, ApiJson.Default.NodePoolStatus), patch))
            return;
        await _client.MergePatchStatusAsync(
            ResourceTypes.NodePools,
            null,
            pool.Metadata.Name!,
            new JsonObject { ["status"] = patch },
            cancellationToken
        );
        var condition = status.Conditions[0];
        var told = pool.Status?.Conditions is [var earlier, ..] ? earlier.Reason : null;
        if (told != condition.Reason)
            LogStep(Logger, pool.Metadata.Name!, condition.Message!);
    }

    /// <summary>The fields of a node that matter to pools, so that frequent heartbeats do not trigger a reconcile.</summary>
    private object? SignificantFields(ControlPlaneNode? node) =>
        node is null
            ? null
            : (
                node.Metadata.Generation,
                node.Status?.PoolKubeletId,
                node.Status?.WorkerSettingsId,
                node.Status?.PendingWorkerSettingsId,
                node.Status?.RegistriesId,
                node.Status?.FailedRegistriesId,
                node.Status?.LastGoodRevision,
                node.Status?.Phase,
                JsonSerializer.Serialize(node.Status?.Machine ?? new(), ApiJson.Default.MachineStatus),
                AgentLiveness.IsSilent(node, Time.GetUtcNow())
            );

    [LoggerMessage(9101, LogLevel.Information, "Node {Node} {Change}")]
    private static partial void LogChange(ILogger logger, string node, string change);

    [LoggerMessage(4170, LogLevel.Information, "NodePool {Pool}: {Reason}")]
    private static partial void LogStep(ILogger logger, string pool, string reason);
}

/// <summary>The caches that <see cref="NodePoolController"/> reads.</summary>
public sealed record NodePoolCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<KubeNode> KubeNodes,
    Informer<NodePool> Pools,
    Informer<Secret> OtherSecrets
);
