using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Agent.Registries;
using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Agent.State;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent.Worker;

/// <summary>
/// The API as a worker's agent sees it: the control plane's settings and nothing else. It reads no Secret, so it renders its few files
/// itself and numbers them for itself. What its pool gives its kubelet comes with the answers to its reports, so that it needs no right to
/// read its own object.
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

    /// <param name="client">The API as this node's agent.</param>
    /// <param name="node">Who it is.</param>
    /// <param name="staged">The revisions that it has made.</param>
    /// <param name="memory">What it goes by without an API.</param>
    /// <param name="capabilities">What this agent can carry out here, as in <see cref="AgentCapabilities"/>.</param>
    /// <param name="wakeup">Set when something has changed.</param>
    /// <param name="time">Clock.</param>
    /// <param name="logger">Told about the watch.</param>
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
            if (!StatusRenewal.IsAll(change))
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
    /// At once, whatever the control-plane nodes have proven: containerd asks the registry itself when a mirror fails. Not before the first
    /// answer, so that those of the pool don't go and come back.
    /// </summary>
    public NodeRegistries? Registries => _hasAnswer && ControlPlane is { } cluster ? new(cluster.Spec.Registries, _poolRegistries) : null;

    public Task RunAsync(CancellationToken cancellationToken) => _controlPlanes.RunAsync(cancellationToken);

    public Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken) =>
        _latest is { } latest && latest.Number == number
            ? Task.FromResult(latest)
            : Task.FromException<Revision>(new InvalidDataException($"revision {number} of this worker was never made"));

    /// <summary>
    /// The operator makes its object when it admits the worker. Without one, reading says as well whether there is an API.
    /// </summary>
    public async Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken)
    {
        try
        {
            var node = await _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, _node.Name, patch, cancellationToken);
            Assigned = node.Spec;
            Hear(node.Spec.PoolKubelet);
            HearRegistries(node.Spec.PoolRegistries);
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.Status == HttpStatusCode.Forbidden)
        {
            await _client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            // Who may not write may still have a pool.
            if (e.IsNotFound)
                HearRegistries(_poolRegistries);
        }
    }

    /// <summary>
    /// A new revision when the settings give other files than the last. Control-plane nodes go first: settings that none of them has proven
    /// are left until one has, and those for a release that they do not all run yet until they do.
    /// </summary>
    internal void Follow(ControlPlane controlPlane)
    {
        lock (_following)
            Render(controlPlane);
    }

    /// <summary>Keeps it: an agent that starts while the API is down must not take it back.</summary>
    private void Hear(string? poolKubelet)
    {
        if (poolKubelet == _memory.State.PoolKubelet && _renderedFor.SequenceEqual(_capabilities()))
            return;
        _memory.Update(state => state with { PoolKubelet = poolKubelet });
        if (ControlPlane is not { } controlPlane)
            return;
        Follow(controlPlane);
        _wakeup.Set();
    }

    private void HearRegistries(string? ofPool)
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

        // A ControlPlane that was just created from a file without an image has no status yet. The agent from the join runs on.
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

    /// <summary>An operator of an earlier release tells no generation.</summary>
    private static bool IsProven(ControlPlane controlPlane) =>
        controlPlane.Status is { } status
        && status.Version == controlPlane.Spec.Version
        && (status.ProvenGeneration is not { } proven || proven == controlPlane.Metadata.Generation);
}
