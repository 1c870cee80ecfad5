using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Validation;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Status;

/// <summary>Writes the ControlPlane's status when it changes, and renews it periodically. Runs in the leading operator.</summary>
public sealed partial class ControlPlaneStatusController : ControlPlaneControllerBase
{
    /// <summary>Coalesces a burst of changes into one status write.</summary>
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(250);

    /// <summary>How often the status is recomputed without a watch event, to renew its heartbeat and to notice silent agents.</summary>
    private static readonly TimeSpan PollInterval = StatusHeartbeatPolicy.Every;

    private readonly IKubernetesClient _client;
    private readonly SpecInputCaches _caches;
    private readonly NodeClocks _clocks;
    private readonly SpecRevisionComparison _ofSpec;
    private readonly RolloutDecisionStore _progress;
    private readonly IReadOnlyList<IConditionRule> _rules;
    private readonly OperatorProblemTracker _operatorState;
    private readonly StatusWriteThrottle _throttle;

    public ControlPlaneStatusController(
        IKubernetesClient client,
        SpecInputCaches caches,
        NodeClocks clocks,
        SpecRevisionComparison ofSpec,
        RolloutDecisionStore progress,
        IReadOnlyList<IConditionRule> rules,
        OperatorProblemTracker operatorState,
        TimeProvider time,
        ILogger<ControlPlaneStatusController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        _client = client;
        _caches = caches;
        _clocks = clocks;
        _ofSpec = ofSpec;
        _progress = progress;
        _rules = rules;
        _operatorState = operatorState;
        _throttle = new(time);
        Follow(caches.ControlPlanes);
        Follow(caches.Nodes);
        Follow(caches.RevisionSecrets);
        Read(caches.KubeNodes);
        Follow(caches.OtherSecrets, change => caches.Sources.IsUsed(change.Object));
        Follow(caches.ConfigMaps, change => caches.Sources.IsUsed(change.Object));
        progress.Subscribe(Enqueue);
        foreach (var rule in rules)
            rule.Subscribe(Enqueue);
        progress.Waves.Subscribe(Enqueue);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "control-plane-status",
            Reads: ["ControlPlaneNode", "Node", "NodePool", "Secret", "ConfigMap"],
            Writes:
            [
                new(
                    ["ControlPlane"],
                    "cluster",
                    [
                        "status.notices",
                        "status.observedGeneration",
                        "status.provenGeneration",
                        "status.provenKubelet",
                        "status.renewedAt",
                        "status.renewedBy",
                        "status.latestRevision",
                        "status.version",
                        "status.cpctlImage",
                        "status.endpoint",
                        "status.nodes",
                        "status.pooledNodes",
                        "status.rollouts",
                        "status.soonestCertificateExpiry",
                    ],
                    "the summary of the cluster, with the revision of each node"
                ),
                MultiWriterDeclarations.Conditions,
            ]
        );

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var status = ControlPlaneStatusBuilder.Build(
            Inputs(controlPlane, await FileSourceReader.ReadAsync(_client, controlPlane.Spec, cancellationToken))
        );
        var patch = Own(status);
        var isNew = controlPlane.Status is not { } before || !JsonNode.DeepEquals(Own(before), patch);
        var now = Time.GetUtcNow();

        // Requeue one interval after the last write. Counting from now could leave a gap of two intervals, and the status would look stale.
        if (!isNew && !StatusHeartbeatPolicy.IsDue(controlPlane.Status, _operatorState.Node, now))
            return ReconcileResult.After(controlPlane.Status!.RenewedAt!.Value + PollInterval - now);

        if (isNew && _throttle.DelayOf(patch) is { } delay)
            return ReconcileResult.After(delay);

        var written = isNew ? patch.DeepClone().AsObject() : [];

        // The cache may still have a deleted ControlPlane. This field would keep its successor from getting the status back.
        if (status.ProvenGeneration == controlPlane.Status?.ProvenGeneration)
            written.Remove("provenGeneration");

        await WriteAsync(written, cancellationToken);
        _throttle.Written(patch);
        LogTransitions(controlPlane.Status, status);
        return ReconcileResult.After(PollInterval);
    }

    private async Task WriteAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        patch["renewedAt"] = JsonSerializer.SerializeToNode(Rfc3339.WholeSecond(Time.GetUtcNow()), ApiJson.Default.DateTimeOffset);
        patch["renewedBy"] = _operatorState.Node;
        try
        {
            await _client.PatchControlPlaneStatusAsync(patch, cancellationToken);
            _operatorState.Written();
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            _operatorState.Refused(ApiRejectionClassifier.Explain(e));
            throw;
        }
    }

    private StatusInputs Inputs(ControlPlane controlPlane, SourcedFiles files)
    {
        var now = Time.GetUtcNow();
        var all = _caches.Nodes.List();
        IReadOnlyList<ConfigProblem> problems = [.. SpecRules.CheckInCluster(controlPlane.Spec, _caches), .. files.Problems];
        var told = RevisionNumbers.HighestReferenced(controlPlane, all);
        var latest = _caches.Revisions.Latest();
        return new StatusInputs
        {
            ControlPlane = controlPlane,
            Nodes = [.. all.Where(node => node.Spec.Role == NodeRoles.ControlPlane)],
            Workers = [.. all.Where(node => node.Spec.Role == NodeRoles.Worker)],
            Rollout = RolloutNodeList.Read(all, controlPlane, now),
            Step = _progress.Step,
            Waves = _progress.Waves.Lines,
            Problems = problems,
            RevisionMismatch = problems.Count > 0 ? null : _ofSpec.Difference(controlPlane, latest, told, files.Files),
            Latest = Math.Max(latest?.Number ?? 0, told) is > 0 and var number ? number : null,
            CpctlImage = latest is null ? null : Images.OfAgent(latest),
            Endpoint = SpecRevisionComparison.EndpointOf(latest),
            Move = problems.Count > 0 ? null : _ofSpec.MoveOf(controlPlane, latest),
            ClockOffset = _clocks.OffsetOf,
            VersionOf = revised => _caches.Revisions.Find(revised) is { } revision ? NodeSettings.Of(revision).Version : null,
            Rules = _rules,
            Now = now,
        };
    }

    /// <summary>Serializes the status fields that this controller writes. Absent ones become null, so that a merge removes them.</summary>
    private static JsonObject Own(ControlPlaneStatus status)
    {
        var json = JsonSerializer
            .SerializeToNode(
                status with
                {
                    Etcd = null,
                    Gate = null,
                    RevisionCanaries = null,
                    SettingsCanaries = null,
                    Keys = null,
                    Rotation = null,
                    Rotated = null,
                    Backup = null,
                    ContinuousBackup = null,
                    Updates = null,
                    Upgrade = null,
                    ControlPlane = null,
                    RenewedAt = null,
                    RenewedBy = null,
                },
                ApiJson.Default.ControlPlaneStatus
            )!
            .AsObject();
        json.Remove("etcd");
        json.TryAdd("soonestCertificateExpiry", null);
        return json;
    }

    private void LogTransitions(ControlPlaneStatus? before, ControlPlaneStatus after)
    {
        foreach (var condition in after.Conditions)
        {
            if (before?.Conditions.FirstOrDefault(other => other.Type == condition.Type)?.Status != condition.Status)
                LogCondition(Logger, condition.Type, condition.Status, condition.Message ?? "");
        }
    }

    [LoggerMessage(4140, LogLevel.Information, "{Condition} is {Status}: {Message}")]
    private static partial void LogCondition(ILogger logger, string condition, string status, string message);
}
