using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Worker;

/// <summary>
/// Connects a worker's agent to the Kubernetes API. The agent may not read the Secrets that hold revisions, so it renders and numbers its
/// revisions itself, from the ControlPlane. It needs no permission to read its ControlPlaneNode either: the response to each status patch
/// contains the spec that the operator has assigned.
/// </summary>
internal sealed class WorkerAgentClusterClient : IAgentApi
{
    /// <summary>Status fields that only control-plane nodes report. A worker clears them, because they remain after a demotion.</summary>
    private static readonly string[] ControlPlaneFields = ["etcd", "operator", "signers"];

    private static readonly string[] RoleFields = ["role", "currentRevision", "lastGoodRevision", "failedRevision", "highestRevision"];

    private readonly IKubernetesClient _client;
    private readonly NodeIdentity _node;
    private readonly StagedRevisionStore _staged;
    private readonly AgentStateStore _memory;
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly Lock _following = new();
    private readonly Func<IReadOnlyList<string>> _capabilities;
    private readonly WakeupSignal _wakeup;
    private volatile Revision? _latest;
    private volatile IReadOnlyList<string> _renderedFor = [];
    private volatile string? _poolRegistries;
    private volatile bool _hasAnswer;
    private volatile DuplicateNodeStatus? _duplicate;

    /// <param name="client">A client with the agent's identity.</param>
    /// <param name="staged">The revisions that this worker has rendered.</param>
    /// <param name="memory">The persistent state, used while there is no API.</param>
    /// <param name="capabilities">What this agent supports on this node, as in <see cref="AgentCapabilities"/>.</param>
    /// <param name="wakeup">Set when something has changed.</param>
    public WorkerAgentClusterClient(
        IKubernetesClient client,
        NodeIdentity node,
        StagedRevisionStore staged,
        AgentStateStore memory,
        Func<IReadOnlyList<string>> capabilities,
        WakeupSignal wakeup,
        TimeProvider time,
        ILogger logger
    )
    {
        _client = client;
        _node = node;
        _staged = staged;
        _memory = memory;
        _capabilities = capabilities;
        _wakeup = wakeup;
        _controlPlanes = new Informer<ControlPlane>(
            client,
            ResourceTypes.ControlPlanes,
            InformerOptions.Named(ControlPlane.OnlyName),
            time,
            logger
        )
        {
            Transform = EffectiveSpec.Proven,
        };
        _controlPlanes.Subscribe(change =>
        {
            if (!StatusHeartbeatPolicy.IsOnlyRenewal(change))
            {
                Follow(change.Object);
                wakeup.Set();
            }
        });
    }

    public ControlPlaneNode? Node =>
        _latest is { } latest
            ? new ControlPlaneNode
            {
                Spec = new ControlPlaneNodeSpec
                {
                    TargetRevision = latest.Number,
                    Role = NodeRoles.Worker,
                    Ip = _node.Ip,
                    Retry = Assigned?.Retry ?? _memory.State.Retry,
                },
                Status = new ControlPlaneNodeStatus { Duplicate = _duplicate },
            }
            : null;

    public ControlPlaneNodeSpec? Assigned { get; private set; }

    public ControlPlane? ControlPlane => _controlPlanes.Get(null, ControlPlane.OnlyName);

    /// <summary>
    /// The registry settings that this worker should have. Null until the first status response has delivered its pool's registries, which
    /// would otherwise be removed and then added again.
    /// </summary>
    public NodeImageRegistries? Registries =>
        _hasAnswer && ControlPlane is { } cluster && !BatchRolloutHold.HoldsAgents(cluster)
            ? new(cluster.Spec.Registries, _poolRegistries)
            : null;

    public bool HasTurn => ControlPlane?.Status?.Rollouts?.Any(line => line.Changing.Contains(_node.Name, StringComparer.Ordinal)) == true;

    public Task RunAsync(CancellationToken cancellationToken) => _controlPlanes.RunAsync(cancellationToken);

    /// <summary>Sends an empty status patch, whose response contains the spec.</summary>
    public async Task<ControlPlaneNodeSpec?> ReadAssignedAsync(CancellationToken cancellationToken) =>
        (await _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, _node.Name, [], cancellationToken)).Spec;

    /// <summary>Whether the worker is being promoted to a control-plane node. Its status then omits the role and the revisions.</summary>
    public Func<bool> IsBeingPromoted { get; init; } = () => false;

    /// <summary>
    /// Removes the worker's revisions from its status, so that a rollout does not mistake them for control-plane revisions.
    /// </summary>
    public Task WithdrawRevisionsAsync(CancellationToken cancellationToken) =>
        PatchStatusAsync(new JsonObject { ["status"] = new JsonObject() }, cancellationToken);

    public Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken) =>
        _latest is { } latest && latest.Number == number
            ? Task.FromResult(latest)
            : Task.FromException<Revision>(new InvalidDataException($"revision {number} of this worker was never made"));

    /// <summary>
    /// Patches the status of the worker's ControlPlaneNode, and takes the worker's settings from the response. If the object is missing or
    /// the patch is forbidden, reads the ControlPlane to check that the API is reachable.
    /// </summary>
    public async Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        try
        {
            AddSettingsIds(patch["status"]!);
            foreach (var field in IsBeingPromoted() ? [.. ControlPlaneFields, .. RoleFields] : ControlPlaneFields)
                patch["status"]![field] = null;
            var node = await _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, _node.Name, patch, cancellationToken);
            _duplicate = node.Status?.Duplicate;
            UpdateAssignment(node);
            UpdatePoolRegistries(node.Spec.PoolRegistries);
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.Status == HttpStatusCode.Forbidden)
        {
            await _client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            // On NotFound, stop waiting for a NodePool's registry settings: the node has no pool. After Forbidden, it may still have one.
            if (e.IsNotFound)
                UpdatePoolRegistries(_poolRegistries);
        }
    }

    /// <summary>
    /// Renders a new revision for this worker when the ControlPlane's settings produce different files. Control-plane nodes go first: new
    /// settings wait until one of them has applied them successfully, and a new release until all of them run it.
    /// </summary>
    internal void Follow(ControlPlane controlPlane)
    {
        lock (_following)
            Render(controlPlane);
    }

    /// <summary>Adds to a worker's status the ids of the kubelet and agent settings that it runs, and of those that it is trying.</summary>
    private void AddSettingsIds(JsonNode status)
    {
        var hasFailed = (string?)status["phase"] is AgentPhases.Failed or AgentPhases.FallingBack;
        var committed = SettingsId((long?)status["lastGoodRevision"]);
        var pending = SettingsId(hasFailed ? (long?)status["failedRevision"] : _latest?.Number);
        status["workerSettingsId"] = committed;
        status["pendingWorkerSettingsId"] = pending == committed ? null : pending;
    }

    private Revision? Staged(long? number) => number is { } one ? _staged.ReadSource(one) : null;

    private string? SettingsId(long? number)
    {
        try
        {
            var revision = _latest is { } latest && latest.Number == number ? latest : Staged(number);
            return revision is null ? null : WorkerSettings.IdOf(WorkerSettings.In(revision.Content.Files));
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            // The main loop reports a damaged revision. The status must still be sent.
            return null;
        }
    }

    /// <summary>
    /// Adopts the settings that the operator has written to the worker's spec, and renders the worker's files again if they have changed.
    /// The pool's kubelet settings are saved on disk, so that an agent that starts while the API is down does not revert them.
    /// </summary>
    private void UpdateAssignment(ControlPlaneNode node)
    {
        var poolKubelet = PoolKubelet.IsRestored(node) ? _memory.State.PoolKubelet : node.Spec.PoolKubelet;
        var isSame = (node.Spec.WorkerSettings, node.Spec.Retry) == (Assigned?.WorkerSettings, Assigned?.Retry);
        Assigned = node.Spec;
        if (isSame && poolKubelet == _memory.State.PoolKubelet && _renderedFor.SequenceEqual(_capabilities()))
            return;
        _memory.Update(state => state with { PoolKubelet = poolKubelet });
        if (ControlPlane is not { } controlPlane)
            return;
        Follow(controlPlane);
        _wakeup.Set();
    }

    private void UpdatePoolRegistries(string? ofPool)
    {
        if (_hasAnswer && ofPool == _poolRegistries)
            return;
        _poolRegistries = ofPool;
        _hasAnswer = true;
        _wakeup.Set();
    }

    private void Render(ControlPlane controlPlane)
    {
        _renderedFor = _capabilities();
        var last = Staged(_memory.State.Desired) ?? (_memory.State.Desired is null ? null : _latest) ?? Staged(_memory.State.LastGood);

        // Don't render the worker's files yet if the agent's state was rebuilt: it lacks the pool's settings until a status patch returns.
        if (last is not null && (!IsProven(controlPlane) || (_memory.State.IsRebuilt == true && Assigned is null)))
            return;

        // A newly created ControlPlane may name the agent's image in neither spec nor status. Then keep the last revision's image.
        var image = controlPlane.Spec.Images.Cpctl ?? controlPlane.Status?.CpctlImage ?? (last is null ? null : Images.OfAgent(last));
        if (image is null)
            return;
        var facts = new ClusterRenderInputs(_node.ClusterId, _node.Endpoint, image)
        {
            Keys = controlPlane.Status?.Keys,
            Capabilities = _renderedFor,
        };
        var spec = WorkerSettings.First(controlPlane.WithEndpointInUse());
        var settings = GivesTurns(controlPlane) ? OwnSettings(spec, last) : null;
        var content = RevisionRenderer.RenderWorker(
            settings is null ? spec : WorkerSettings.Over(spec, settings)!,
            facts,
            PoolKubelet.Read(_memory.State.PoolKubelet),
            settings
        );
        _latest = last is not null && last.Content.Hash == content.Hash ? last : Revision.After(last, content);
    }

    /// <summary>
    /// The kubelet and agent settings for this worker: those in its spec, or else those of its last revision. Null if neither has any, as
    /// on a new worker or a worker set up by an earlier release.
    /// </summary>
    private string? OwnSettings(ControlPlaneSpec spec, Revision? last) =>
        new[] { Assigned?.WorkerSettings, last is null ? null : WorkerSettings.In(last.Content.Files) }.FirstOrDefault(text =>
            text is not null && WorkerSettings.Over(spec, text) is not null
        );

    /// <summary>
    /// Whether the operator rolls settings out to workers in batches. An operator of an earlier release does not, and workers then follow
    /// the ControlPlane's spec directly.
    /// </summary>
    private static bool GivesTurns(ControlPlane controlPlane) =>
        controlPlane.Status?.Conditions.Any(condition => condition.Type == ConditionTypes.RolloutsComplete) == true;

    /// <summary>
    /// Whether the control plane has applied the current spec successfully, so that workers may follow. An operator of an earlier release
    /// does not report status.provenGeneration; then only the Kubernetes version is compared.
    /// </summary>
    private static bool IsProven(ControlPlane controlPlane) =>
        controlPlane.Status is { } status
        && status.Version == controlPlane.Spec.Version
        && (status.ProvenGeneration is not { } proven || proven == controlPlane.Metadata.Generation);
}
