using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Worker;

/// <summary>
/// The API access of a worker's agent, which reads only the ControlPlane. It can't read the revisions' Secrets, so it renders and numbers
/// its own revisions. The pool's kubelet settings arrive in the responses to its status patches, so it needs no permission to read its own
/// object.
/// </summary>
internal sealed class WorkerApi : IAgentApi
{
    private readonly IKubernetesClient _client;
    private readonly NodeIdentity _node;
    private readonly StagedRevisions _staged;
    private readonly AgentMemory _memory;
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly Lock _following = new();
    private readonly Func<IReadOnlyList<string>> _capabilities;
    private readonly Wakeup _wakeup;
    private volatile Revision? _latest;
    private volatile IReadOnlyList<string> _renderedFor = [];
    private volatile string? _poolRegistries;
    private volatile bool _hasAnswer;

    /// <param name="client">A client with the agent's identity.</param>
    /// <param name="staged">The revisions that this worker has rendered.</param>
    /// <param name="memory">The persistent state, used while there is no API.</param>
    /// <param name="capabilities">What this agent supports on this node, as in <see cref="AgentCapabilities"/>.</param>
    /// <param name="wakeup">Set when something has changed.</param>
    public WorkerApi(
        IKubernetesClient client,
        NodeIdentity node,
        StagedRevisions staged,
        AgentMemory memory,
        Func<IReadOnlyList<string>> capabilities,
        Wakeup wakeup,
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
            WatchedObject.Named(ControlPlane.OnlyName),
            time,
            logger
        )
        {
            Transform = EffectiveSpec.Proven,
        };
        _controlPlanes.Subscribe(change =>
        {
            if (!StatusRenewal.IsOnlyRenewal(change))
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
                },
            }
            : null;

    public ControlPlaneNodeSpec? Assigned { get; private set; }

    public ControlPlane? ControlPlane => _controlPlanes.Get(null, ControlPlane.OnlyName);

    /// <summary>
    /// The node's registry settings. They are applied without waiting for the control plane's rollout, because containerd falls back to the
    /// registry when a mirror fails. Null before the first status response, so that the pool's registries are not removed and then
    /// restored.
    /// </summary>
    public NodeRegistries? Registries => _hasAnswer && ControlPlane is { } cluster ? new(cluster.Spec.Registries, _poolRegistries) : null;

    public Task RunAsync(CancellationToken cancellationToken) => _controlPlanes.RunAsync(cancellationToken);

    public Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken) =>
        _latest is { } latest && latest.Number == number
            ? Task.FromResult(latest)
            : Task.FromException<Revision>(new InvalidDataException($"revision {number} of this worker was never made"));

    /// <summary>
    /// Patches the object that the operator created when it admitted the worker. If there is none, a read checks that the API is reachable.
    /// </summary>
    public async Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        try
        {
            var node = await _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, _node.Name, patch, cancellationToken);
            Assigned = node.Spec;
            UpdatePoolKubelet(node.Spec.PoolKubelet);
            UpdatePoolRegistries(node.Spec.PoolRegistries);
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.Status == HttpStatusCode.Forbidden)
        {
            await _client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            // Only NotFound shows that the node has no pool. A node that may not write can still have one.
            if (e.IsNotFound)
                UpdatePoolRegistries(_poolRegistries);
        }
    }

    /// <summary>
    /// Renders a new revision when the settings produce different files. Control-plane nodes go first: new settings wait until one of them
    /// has proven them, and a new release until all of them run it.
    /// </summary>
    internal void Follow(ControlPlane controlPlane)
    {
        lock (_following)
            Render(controlPlane);
    }

    /// <summary>Persists the pool's kubelet settings, so that an agent that starts while the API is down does not revert them.</summary>
    private void UpdatePoolKubelet(string? poolKubelet)
    {
        if (poolKubelet == _memory.State.PoolKubelet && _renderedFor.SequenceEqual(_capabilities()))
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
        var last = _memory.State.Desired is { } desired ? _staged.ReadSource(desired) : null;
        if (last is not null && !IsProven(controlPlane))
            return;

        // A ControlPlane just created from a file without an image has no status yet. Keep the agent image from the join.
        var image = controlPlane.Spec.Images.Cpctl ?? controlPlane.Status?.CpctlImage ?? (last is null ? null : Images.OfAgent(last));
        if (image is null)
            return;
        var facts = new ClusterFacts(_node.ClusterId, _node.Endpoint, image)
        {
            Keys = controlPlane.Status?.Keys,
            Capabilities = _renderedFor,
        };
        var content = RevisionRenderer.RenderWorker(
            controlPlane.WithEndpointInUse().Spec,
            facts,
            PoolKubelet.Read(_memory.State.PoolKubelet)
        );
        _latest = last is not null && last.Content.Hash == content.Hash ? last : Revision.After(last, content);
    }

    /// <summary>Whether the control plane has proven the spec. An operator of an earlier release reports no proven generation.</summary>
    private static bool IsProven(ControlPlane controlPlane) =>
        controlPlane.Status is { } status
        && status.Version == controlPlane.Spec.Version
        && (status.ProvenGeneration is not { } proven || proven == controlPlane.Metadata.Generation);
}
