using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Assigns revisions to control-plane nodes and approves their restarts, reboots and machine configurations, as
/// <see cref="NodeDisruptionPlanner"/> decides. Publishes in the status which operation may disrupt a node and which wait. Runs in the
/// leading operator.
/// </summary>
public sealed partial class RolloutController : ControlPlaneControllerBase
{
    /// <summary>The poll interval: etcd's health and expiring heartbeats produce no watch events.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    /// <summary>The delay before deciding again after a decision could not be stored.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time that a node's disruption may take in addition to spec.rollout.verifyTimeout. It allows for pulling images, installing
    /// packages, booting, and falling back to the last good revision.
    /// </summary>
    private static readonly TimeSpan HoldMargin = TimeSpan.FromMinutes(5);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly RevisionStore _revisions;
    private readonly GateClient _gate;
    private readonly RolloutDecisionStore _progress;

    public RolloutController(
        IKubernetesClient client,
        RolloutCaches caches,
        IDisruptionGateStore gate,
        RolloutDecisionStore progress,
        TimeProvider time,
        ILogger<RolloutController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, TimeSpan.Zero, time, logger)
    {
        _client = client;
        _nodes = caches.Nodes;
        _revisions = caches.Revisions;
        _gate = new GateClient(gate, time);
        _progress = progress;
        Follow(caches.ControlPlanes);
        Follow(caches.Nodes, change => change.Object.Spec.Role != NodeRoles.Worker);
        Follow(caches.RevisionSecrets);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "rollout",
            Reads: ["Secret", "EtcdBackup"],
            Writes:
            [
                new(
                    ["ControlPlaneNode"],
                    ControllerWriteScope.AnyName,
                    ["spec.allowedRestart", "metadata.annotations.cpctl.dev/target-set-at"],
                    "the disruption that the node is allowed, and when it got its revision"
                ),
                MultiWriterDeclarations.NodeTarget,
                new(["ControlPlane"], "cluster", ["status.gate"], "a copy of the gate's etcd key"),
                new(["ControlPlane"], "cluster", ["status.revisionCanaries"], "the nodes that try the latest revision, or failed with it"),
                MultiWriterDeclarations.Gate,
            ]
        );

    /// <summary>Returns a wait step while the backup before an upgrade is unfinished; null when the next node may begin.</summary>
    public Func<ControlPlane, RolloutStep?>? BackupDelay { get; init; }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var nodes = _nodes.List();
        var state = State(controlPlane, nodes);
        var endpoints = Endpoints(controlPlane, nodes);

        // Skip the disruption safety checks during the first install: nothing can be disrupted before any node runs a revision.
        var reading = state.Nodes.All(node => node is { IsNew: true, Request: null })
            ? DisruptionGateReadResult.Empty
            : await _gate.ReadAsync(endpoints, cancellationToken);
        var gate = state.Gate with { Record = reading.Record };
        var usesGate = reading.Problem is not null || NodeDisruptionPlanner.IsNeeded(state with { Gate = gate });
        if (usesGate)
        {
            var inputs = DisruptionApiInputs.Of(controlPlane, nodes, Time.GetUtcNow());
            gate = await _gate.ObserveAsync(reading, endpoints, inputs, cancellationToken);
        }

        var turn = NodeDisruptionPlanner.Next(state with { Gate = gate });
        if (turn.ChangesNodes)
        {
            // The cache may not reflect this controller's last write, so decide again from live objects before acting.
            nodes = await NodeClocks.ListNodesAsync(_client, _nodes, cancellationToken);
            state = State(controlPlane, nodes);
            turn = NodeDisruptionPlanner.Next(state with { Gate = gate });
        }

        if (turn.Withdrawn is { } silent)
            await AllowAsync(Named(silent), null, cancellationToken);

        var problem = usesGate ? await _gate.WriteAsync(reading, gate, turn.Record, cancellationToken) : null;
        var step =
            turn.Step is RolloutStep.SetNodeTargetRevision { Claim: { } claim } && (!usesGate || problem is not null)
                ? new RolloutStep.Wait($"{claim.Node} waits for {claim.Reason}: {problem ?? "it is next"}")
                : turn.Step;
        var canaries = state.Trial!.Next(step is RolloutStep.SetNodeTargetRevision { Claim: not null } next ? [next.Node] : []);
        await CanaryTracker.StoreAsync(_client, "revisionCanaries", controlPlane.Status?.RevisionCanaries, canaries, cancellationToken);
        if (step is RolloutStep.SetNodeTargetRevision target)
            await SetTargetAsync(Named(target.Node), target, cancellationToken);

        Report(step);
        if (problem is not null)
            TrackedWorkAttempt.Fail(problem);
        if (problem is not null || (!usesGate && !turn.Record.IsEmpty))
            return ReconcileResult.After(RetryInterval);

        if (turn.Approved is { } request)
        {
            await AllowAsync(Named(request.Node), request.Id, cancellationToken);
            LogApproved(Logger, request.Node, request.Reason);
        }

        await PublishAsync(controlPlane, turn.Record.ToStatus(), cancellationToken);
        return turn is { Step: RolloutStep.Settled or RolloutStep.Paused, Record.IsEmpty: true }
            ? ReconcileResult.Done
            : ReconcileResult.After(PollInterval);

        ControlPlaneNode Named(string name) => nodes.Single(node => node.Metadata.Name == name);
    }

    private RolloutPlannerInputs State(ControlPlane controlPlane, IReadOnlyList<ControlPlaneNode> current)
    {
        var latest = _revisions.Latest()?.Number ?? 0;
        var verifyTimeout = GoDuration.TryParse(controlPlane.Spec.Rollout.VerifyTimeout, out var given) ? given : HoldMargin;
        var state = new RolloutPlannerInputs
        {
            Nodes = RolloutNodeList.Read(current, controlPlane, Time.GetUtcNow()),
            Latest = latest,
            HighestReferenced = RevisionNumbers.HighestReferenced(controlPlane, current),
            EtcdHashes = EtcdHashes(),
            KubeletMinor = (number, node) =>
                KubeletBinary.In(NodeKubeletFiles.Of(_revisions.Find(number)?.Content.Files ?? [], node))?.Version.Minor,
            Paused = PauseAnnotation.IsRolloutPaused(controlPlane),
            LongestHold = verifyTimeout + HoldMargin,
        };
        var trial = RevisionCanaryFactory.Of(state, controlPlane, current, _revisions.Find, Time.GetUtcNow());
        return state with
        {
            Nodes = RevisionCanaryFactory.WithEarlierFailures(state.Nodes, trial, _revisions.Find),
            Trial = trial,
            UpdateDelay = AutoUpdateThrottle.ForRollout(controlPlane, state.Done, Time.GetUtcNow())
                ?? RehearsalHold.ForRollout(controlPlane, state, VersionOf, current, Time.GetUtcNow())
                ?? BackupDelay?.Invoke(controlPlane),
            LatestEtcd = state.Outdated.Any(state.RestartsEtcd) ? _revisions.EtcdOf(latest) : null,
        };

        string? VersionOf(long number) => _revisions.Find(number) is { } revision ? NodeSettings.Of(revision).BinaryVersion : null;
    }

    /// <summary>Sets spec.allowedRestart, without which no agent carries out a restart, a reboot or a machine configuration.</summary>
    private Task<ControlPlaneNode> AllowAsync(ControlPlaneNode node, string? id, CancellationToken cancellationToken) =>
        NodePatch.SendAsync(_client, node, NodePatch.Of("allowedRestart", id, ApiJson.Default.String), cancellationToken);

    private async Task PublishAsync(ControlPlane controlPlane, DisruptionGateStatus? gate, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.SerializeToNode(gate, ApiJson.Default.DisruptionGateStatus!);
        if (JsonNode.DeepEquals(json, JsonSerializer.SerializeToNode(controlPlane.Status?.Gate, ApiJson.Default.DisruptionGateStatus!)))
            return;

        // Set an absent holder to null explicitly, because a merge patch keeps a field that it does not name.
        json?.AsObject().TryAdd("holder", null);
        await _client.PatchControlPlaneStatusAsync(new JsonObject { ["gate"] = json }, cancellationToken);
    }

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
                .OrderByDescending(member => member.Healthy)
                .SelectMany(member => member.ClientURLs)
                .Concat(
                    current
                        .Where(node => node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip.Length > 0)
                        .Select(node => EtcdUrls.Client(node.Spec.Ip))
                )
                .Distinct(StringComparer.OrdinalIgnoreCase),
        ];

    private async Task SetTargetAsync(ControlPlaneNode node, RolloutStep.SetNodeTargetRevision target, CancellationToken cancellationToken)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                // The patch fails if the object has changed since it was read.
                ["resourceVersion"] = node.Metadata.ResourceVersion,
                ["annotations"] = new JsonObject { [RolloutNodeList.TargetSetAt] = Rfc3339.Seconds(Time.GetUtcNow()) },
            },
            ["spec"] = new JsonObject { ["targetRevision"] = target.Revision },
        };
        await _client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, target.Node, patch, cancellationToken);
        LogTarget(Logger, target.Reason);
    }

    private void Report(RolloutStep step)
    {
        if (step != _progress.Step && step is not RolloutStep.SetNodeTargetRevision)
            LogStep(Logger, step.Reason);

        _progress.Step = step;
    }

    [LoggerMessage(4100, LogLevel.Information, "Rollout: {Reason}")]
    private static partial void LogTarget(ILogger logger, string reason);

    [LoggerMessage(4102, LogLevel.Information, "{Node} gets the grant for {Reason}")]
    private static partial void LogApproved(ILogger logger, string node, string reason);

    [LoggerMessage(4101, LogLevel.Information, "Rollout: {Reason}")]
    private static partial void LogStep(ILogger logger, string reason);
}

/// <summary>Queries the etcd members directly, as <see cref="ClusterObserver.ObserveAsync"/> does.</summary>
public delegate Task<ClusterView> ObserveEtcd(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken);

public sealed record RolloutCaches(
    Informer<ControlPlane> ControlPlanes,
    Informer<ControlPlaneNode> Nodes,
    Informer<Secret> RevisionSecrets,
    RevisionStore Revisions
);
