using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Nodes;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Spares;

/// <summary>
/// Executes <see cref="RoleChangePlanner"/>. It only writes requests into ControlPlaneNodes; the identity, membership and removal
/// controllers do the rest, as for a join or a removal. It writes no Node and no pod, so webhooks for those can't delay a replacement. Runs
/// in the leading operator.
/// </summary>
public sealed partial class SpareController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(100);

    /// <summary>The poll interval while a node is lost or changes its role, because a change in etcd causes no event.</summary>
    private static readonly TimeSpan BusyRequeueAfter = TimeSpan.FromSeconds(2);

    /// <summary>The poll interval for detecting a silent agent.</summary>
    private static readonly TimeSpan IdleRequeueAfter = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Day = TimeSpan.FromHours(24);

    private readonly IKubernetesClient _client;
    private readonly EventRecorder _events;
    private readonly NodeRemovalCaches _caches;
    private readonly ObserveEtcd _observe;
    private NodeLossTimers _timers = new();

    /// <summary>The last ControlPlaneNode that this controller patched. The controller waits until the cache shows that patch.</summary>
    private ControlPlaneNode? _written;

    /// <summary>
    /// The last node that the operator gave up on, because it was unreachable or its promotion failed. This copy in memory covers the time
    /// in which the status can't be written.
    /// </summary>
    private ReplacedNode? _givenUp;

    public SpareController(
        IKubernetesClient client,
        EventRecorder events,
        NodeRemovalCaches caches,
        ObserveEtcd observe,
        TimeProvider time,
        ILogger<SpareController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, Debounce, time, logger)
    {
        (_client, _events, _caches, _observe) = (client, events, caches, observe);
        Read(caches.KubeNodes);
        Follow(caches.ControlPlanes, change => change.Object.Metadata.Generation != change.Previous?.Metadata.Generation);
        Follow(caches.Nodes, change => (change.Object.Spec.DesiredRole ?? change.Previous?.Spec.DesiredRole) is not null);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "spares",
            Reads: ["Node"],
            Writes:
            [
                new(["ControlPlane"], "cluster", ["status.controlPlane"], "the number of spares, promotions, and nodes that were given up"),
                MultiWriterDeclarations.NodeDesiredRole,
                MultiWriterDeclarations.NodeLeave,
            ]
        );

    public override Task RunAsync(CancellationToken cancellationToken)
    {
        // Reset the timers for lost nodes and promotions, because this operator observed nothing while it was a standby.
        (_timers, _written) = (new(), null);
        return base.RunAsync(cancellationToken);
    }

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (IsCacheBehind())
            return ReconcileResult.After(Debounce);

        var state = StateOf(controlPlane);
        if (state.NeedsEtcd)
        {
            var view = await _observe(KnownEtcdEndpoints.Of(state.Nodes, controlPlane), cancellationToken);

            // Read the state again: observing etcd with a lost member takes seconds, during which an agent may have reported.
            state = StateOf(controlPlane) with { View = view };
        }

        state = _timers.Observe(state);
        var step = RoleChangePlanner.Next(state);
        if (step is not (RoleChangeStep.Nothing or RoleChangeStep.Wait))
        {
            await ExecuteAsync(step, cancellationToken);
            await ReportAsync(StateOf(controlPlane), pending: null, cancellationToken);
            return ReconcileResult.After(Debounce);
        }

        await ReportAsync(state, (step as RoleChangeStep.Wait)?.Reason, cancellationToken);
        return state.NeedsEtcd ? ReconcileResult.After(BusyRequeueAfter)
            : state.Wanted is not null || controlPlane.Status?.ControlPlane is not null ? ReconcileResult.After(IdleRequeueAfter)
            : ReconcileResult.Done;
    }

    private bool IsCacheBehind() =>
        _written?.Metadata is { } written
        && _caches.Nodes.Get(null, written.Name!)?.Metadata is { } cached
        && cached.Uid == written.Uid
        && cached.Generation < written.Generation;

    private RoleChangePlannerInputs StateOf(ControlPlane controlPlane)
    {
        var now = Time.GetUtcNow();
        var replaced = controlPlane.Status?.ControlPlane?.Replaced ?? [];
        return new RoleChangePlannerInputs
        {
            Cluster = controlPlane,
            Nodes = [.. _caches.Nodes.List().OrderBy(node => node.Metadata.Name, StringComparer.Ordinal)],
            KubeNodeOf = name => _caches.KubeNodes.Get(null, name),
            Now = now,
            Replaced = [.. replaced.Append(_givenUp).OfType<ReplacedNode>().Distinct().Where(one => now - one.At < Day)],
        };
    }

    private async Task ExecuteAsync(RoleChangeStep step, CancellationToken cancellationToken)
    {
        switch (step)
        {
            case RoleChangeStep.Promote(var node, var reason):
                await PatchAsync(node, new JsonObject { ["desiredRole"] = NodeRoles.ControlPlane }, cancellationToken);
                await RecordAsync(node, EventReasons.NodePromoting, $"is promoted: {reason}", cancellationToken);
                break;
            case RoleChangeStep.Demote(var node, var reason) demote:
                var spec = new JsonObject { ["desiredRole"] = NodeRoles.Worker, ["pool"] = demote.Pool ?? node.Spec.Pool };
                if (node.Spec.Role == NodeRoles.ControlPlane)
                    spec["leave"] = true;
                await PatchAsync(node, spec, cancellationToken);
                if (demote.Fault is { } fault)
                {
                    var at = DateTimeOffset.FromUnixTimeSeconds(Time.GetUtcNow().ToUnixTimeSeconds());
                    _givenUp = new ReplacedNode
                    {
                        Name = node.Metadata.Name!,
                        Reason = fault,
                        At = at,
                    };
                }

                var kind = demote.Fault is null ? EventReasons.NodeDemoting : EventReasons.NodeGivenUp;
                await RecordAsync(node, kind, $"is demoted: {reason}", cancellationToken);
                break;
            case RoleChangeStep.CompleteRoleChange(var node):
                await PatchAsync(node, new JsonObject { ["desiredRole"] = null }, cancellationToken);
                await (
                    node.Spec.Role == NodeRoles.Worker
                        ? RecordAsync(node, EventReasons.NodeDemoted, "is a worker", cancellationToken)
                        : RecordAsync(node, EventReasons.NodePromoted, "is a control-plane node", cancellationToken)
                );
                break;
        }
    }

    private async Task PatchAsync(ControlPlaneNode node, JsonObject spec, CancellationToken cancellationToken) =>
        _written = await NodePatch.SendAsync(_client, node, new JsonObject { ["spec"] = spec }, cancellationToken);

    private async Task RecordAsync(ControlPlaneNode node, string reason, string what, CancellationToken cancellationToken)
    {
        var message = $"{node.Metadata.Name} {what}";
        LogStep(Logger, message);
        var severity = reason == EventReasons.NodeGivenUp ? EventSeverity.Warning : EventSeverity.Normal;
        await _events.RecordAsync(node, severity, reason, message, cancellationToken);
    }

    private async Task ReportAsync(RoleChangePlannerInputs state, string? pending, CancellationToken cancellationToken)
    {
        var status = new SparesAndPromotionsStatus
        {
            Spares = state.Wanted is null ? null : state.Spares.Count,
            Promoting = [.. state.Nodes.Where(RoleChangePlannerInputs.IsPromoting).Select(node => node.Metadata.Name!)],
            Pending = pending,
            Replaced = state.Replaced,
        };
        var json = ToJson(status is { Spares: null, Promoting: [], Pending: null, Replaced: [] } ? null : status);
        if (JsonNode.DeepEquals(json, ToJson(state.Cluster.Status?.ControlPlane)))
            return;

        json?.TryAdd("spares", null);
        json?.TryAdd("pending", null);
        await _client.PatchControlPlaneStatusAsync(new JsonObject { ["controlPlane"] = json }, cancellationToken);
    }

    private static JsonObject? ToJson(SparesAndPromotionsStatus? status) =>
        JsonSerializer.SerializeToNode(status, ApiJson.Default.SparesAndPromotionsStatus)?.AsObject();

    [LoggerMessage(4180, LogLevel.Information, "{Message}")]
    private static partial void LogStep(ILogger logger, string message);
}
