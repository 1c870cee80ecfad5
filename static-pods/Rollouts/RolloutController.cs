using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Moves nodes to the latest revision, one at a time, as <see cref="RolloutPlan"/> decides. Runs in the operator that leads.
/// </summary>
public sealed partial class RolloutController : ControlPlaneController
{
    /// <summary>The poll interval: etcd's health and expiring heartbeats produce no watch events.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly RevisionStore _revisions;
    private readonly ObserveEtcd _observeEtcd;
    private readonly RolloutProgress _progress;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private string? _restart;

    /// <summary>Creates the controller. The caller runs the caches.</summary>
    public RolloutController(
        IKubernetesClient client,
        ClusterCaches caches,
        ObserveEtcd observeEtcd,
        RolloutProgress progress,
        TimeProvider time,
        ILogger<RolloutController> logger
    )
        : base("rollout", caches.ControlPlanes, TimeSpan.Zero, time, logger)
    {
        _client = client;
        _nodes = caches.Nodes;
        _revisions = caches.Revisions;
        _observeEtcd = observeEtcd;
        _progress = progress;
        _time = time;
        _logger = logger;
        Follow(caches.ControlPlanes);
        Follow(caches.Nodes, change => change.Object.Spec.Role != NodeRoles.Worker);
        Follow(caches.RevisionSecrets);
    }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var step = await DecideAsync(controlPlane, _nodes.List(), cancellationToken);
        if (step is RolloutStep.SetTarget)
        {
            // The cache may not reflect this controller's last write, so decide again from live objects before acting.
            var current = await _client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
            step = await DecideAsync(controlPlane, current, cancellationToken);
            if (step is RolloutStep.SetTarget target)
                await SetTargetAsync(current.Single(node => node.Metadata.Name == target.Node), target, cancellationToken);
        }

        Report(step);
        var restarts = step is not RolloutStep.SetTarget && await HandOutRestartAsync(controlPlane, cancellationToken);
        return step is RolloutStep.Settled or RolloutStep.Paused && !restarts ? ReconcileResult.Done : ReconcileResult.After(PollInterval);
    }

    /// <summary>
    /// Grants the next restart. It shares the rollout's loop, so that a restart and a rollout step are never decided concurrently.
    /// </summary>
    /// <returns>Whether any requested restart is unfinished.</returns>
    private async Task<bool> HandOutRestartAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (await DecideRestartAsync(controlPlane, _nodes.List(), cancellationToken) is not { } decision)
            return false;

        if (decision.Node is not null)
        {
            var current = await _client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
            decision = await DecideRestartAsync(controlPlane, current, cancellationToken) ?? decision with { Node = null };
            if (current.FirstOrDefault(node => node.Metadata.Name == decision.Node) is { } node)
            {
                var id = NodeReader.Read([node], controlPlane, _time.GetUtcNow())[0].Restart;
                await NodePatch.SendAsync(_client, node, NodePatch.Of("allowedRestart", id, ApiJson.Default.String), cancellationToken);
            }
        }

        if (_restart != decision.Reason)
        {
            _restart = decision.Reason;
            LogRestart(_logger, decision.Reason);
        }

        return true;
    }

    private async Task<RestartDecision?> DecideRestartAsync(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> current,
        CancellationToken cancellationToken
    )
    {
        var state = State(controlPlane, current);
        return RestartPlan.Next(
            state.Nodes.Any(node => node is { Restart: not null, RestartIsAllowed: false, RestartStopsEtcd: true })
                ? await WithEtcdAsync(state, controlPlane, current, cancellationToken)
                : state
        );
    }

    private async Task<RolloutStep> DecideAsync(
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> current,
        CancellationToken cancellationToken
    )
    {
        var state = State(controlPlane, current);
        state = state with { UpdateDelay = UpdateGate.ForRollout(controlPlane, state.Done, _time.GetUtcNow()) };
        return RolloutPlan.Next(
            state.Outdated.Any(state.RestartsEtcd) ? await WithEtcdAsync(state, controlPlane, current, cancellationToken) : state
        );
    }

    private RolloutState State(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> current) =>
        new()
        {
            Nodes = NodeReader.Read(current, controlPlane, _time.GetUtcNow()),
            Latest = _revisions.Latest()?.Number ?? 0,
            HighestReferenced = RevisionNumbers.HighestReferenced(controlPlane, current),
            EtcdHashes = EtcdHashes(),
            Paused = PauseAnnotation.IsRolloutPaused(controlPlane),
            AllowOutage = controlPlane.Spec.Rollout.AllowOutage,
        };

    private async Task<RolloutState> WithEtcdAsync(
        RolloutState state,
        ControlPlane controlPlane,
        IReadOnlyList<ControlPlaneNode> current,
        CancellationToken cancellationToken
    ) =>
        state with
        {
            Etcd = (await _observeEtcd(Endpoints(controlPlane, current), cancellationToken)).WithPublishedStatus(controlPlane.Status?.Etcd),
            LatestEtcd = _revisions.EtcdOf(state.Latest),
        };

    private Dictionary<long, string> EtcdHashes()
    {
        var hashes = new Dictionary<long, string>();
        foreach (var number in _revisions.Numbers())
        {
            if (_revisions.Find(number)?.Content.Components.GetValueOrDefault(ComponentNames.Etcd) is { } hash)
                hashes[number] = hash;
        }

        return hashes;
    }

    private static IReadOnlyCollection<string> Endpoints(ControlPlane controlPlane, IEnumerable<ControlPlaneNode> current) =>
        [
            .. (controlPlane.Status?.Etcd?.Members ?? [])
                .SelectMany(member => member.ClientURLs)
                .Concat(
                    current
                        .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip.Length > 0)
                        .Select(node => EtcdUrls.Client(node.Spec.Ip))
                )
                .Distinct(StringComparer.OrdinalIgnoreCase),
        ];

    private async Task SetTargetAsync(ControlPlaneNode node, RolloutStep.SetTarget target, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                // The patch fails if the object has changed since it was read.
                ["resourceVersion"] = node.Metadata.ResourceVersion,
                ["annotations"] = new JsonObject { [NodeReader.TargetSetAt] = Rfc3339.Seconds(_time.GetUtcNow()) },
            },
            ["spec"] = new JsonObject { ["targetRevision"] = target.Revision },
        };
        await _client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, target.Node, patch, cancellationToken);
        LogTarget(_logger, target.Reason);
    }

    private void Report(RolloutStep step)
    {
        if (step != _progress.Step && step is not RolloutStep.SetTarget)
            LogStep(_logger, step.Reason);

        _progress.Step = step;
    }

    [LoggerMessage(4100, LogLevel.Information, "Rollout: {Reason}")]
    private static partial void LogTarget(ILogger logger, string reason);

    [LoggerMessage(4102, LogLevel.Information, "Restart: {Reason}")]
    private static partial void LogRestart(ILogger logger, string reason);

    [LoggerMessage(4101, LogLevel.Information, "Rollout: {Reason}")]
    private static partial void LogStep(ILogger logger, string reason);
}

/// <summary>Queries the etcd members directly, as <see cref="ClusterObserver.ObserveAsync"/> does.</summary>
public delegate Task<ClusterView> ObserveEtcd(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken);
