using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.ClusterApi;

/// <summary>The API access of a control-plane node's agent. Watches the node's ControlPlaneNode and the ControlPlane.</summary>
internal sealed class AgentClusterClient : IAgentApi
{
    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly string _node;
    private readonly Func<SignerSet?> _signers;

    public AgentClusterClient(
        IKubernetesClient client,
        NodeIdentity node,
        Func<SignerSet?> signers,
        WakeupSignal wakeup,
        TimeProvider time,
        ILogger logger
    )
    {
        _client = client;
        _node = node.Name;
        _signers = signers;
        _nodes = new Informer<ControlPlaneNode>(client, ResourceTypes.ControlPlaneNodes, InformerOptions.Named(node.Name), time, logger);
        _controlPlanes = new Informer<ControlPlane>(
            client,
            ResourceTypes.ControlPlanes,
            InformerOptions.Named(ControlPlane.OnlyName),
            time,
            logger
        );
        _nodes.Subscribe(change => WakeIfChanged(change, MainLoopInputs.Of));
        _controlPlanes.Subscribe(change => WakeIfChanged(change, MainLoopInputs.Of));

        void WakeIfChanged<T>(InformerChange<T> change, Func<T, string> inputs)
            where T : class, IKubeObject
        {
            if (change is not { Type: WatchEventType.Modified, Previous: { } before } || inputs(before) != inputs(change.Object))
                wakeup.Set();
        }
    }

    public ControlPlaneNode? Node => _nodes.Get(null, _node);

    public bool IsForgotten => _nodes.HasSynced && Node is null;

    public ControlPlane? ControlPlane => _controlPlanes.Get(null, ControlPlane.OnlyName);

    /// <summary>Calls the handler for each new spec of the ControlPlane. Call it before <see cref="RunAsync"/>.</summary>
    public void OnEdit(Action<ControlPlane> handler) =>
        _controlPlanes.Subscribe(change =>
        {
            if (change.Type != WatchEventType.Deleted && change.Object.Metadata.Generation != change.Previous?.Metadata.Generation)
                handler(change.Object);
        });

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_nodes.RunAsync(cancellationToken), _controlPlanes.RunAsync(cancellationToken));

    public async Task<ControlPlaneNodeSpec?> ReadAssignedAsync(CancellationToken cancellationToken) =>
        (await _client.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, _node, cancellationToken))?.Spec;

    public async Task<Revision> GetRevisionAsync(long number, CancellationToken cancellationToken) =>
        RevisionSecret.ReadVerified(
            await _client.GetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number), cancellationToken),
            _signers()
        );

    public Task PatchStatusAsync(JsonObject patch, CancellationToken cancellationToken) =>
        _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, _node, patch, cancellationToken);
}
