using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Labels control-plane Nodes with their role, which NodeRestriction forbids their kubelets to do. Runs in the leading operator.
/// </summary>
public sealed partial class NodeLabelController : KeyedController<string>
{
    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _controlPlaneNodes;
    private readonly Informer<KubeNode> _nodes;
    private readonly ILogger _logger;

    /// <summary>Creates the controller. The caller runs the informers.</summary>
    public NodeLabelController(
        IKubernetesClient client,
        Informer<ControlPlaneNode> controlPlaneNodes,
        Informer<KubeNode> nodes,
        TimeProvider time,
        ILogger<NodeLabelController> logger
    )
        : base(Declaration.Name, time, logger)
    {
        _client = client;
        _controlPlaneNodes = controlPlaneNodes;
        _nodes = nodes;
        _logger = logger;
        FollowEach(controlPlaneNodes, node => node.Metadata.Name!);
        FollowEach(nodes, node => node.Metadata.Name!);
    }

    public static ControllerDeclaration Declaration { get; } =
        new("node-labels", Reads: ["ControlPlaneNode"], Writes: [SharedState.NodeLabels]);

    protected override IEnumerable<string> InitialKeys => _nodes.List().Select(node => node.Metadata.Name!);

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        var isControlPlane = _controlPlaneNodes.Get(null, name) is { Spec.Role: NodeRoles.ControlPlane };
        if (isControlPlane && _nodes.Get(null, name) is { } node && node.Metadata.Labels?.ContainsKey(NodeLabels.ControlPlane) != true)
        {
            var patch = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = new JsonObject { [NodeLabels.ControlPlane] = "" } } };
            await _client.MergePatchAsync(ResourceTypes.Nodes, null, name, patch, cancellationToken);
            LogLabelled(_logger, name);
        }

        return ReconcileResult.Done;
    }

    [LoggerMessage(4120, LogLevel.Information, "Node {Name} labelled as part of the control plane.")]
    private static partial void LogLabelled(ILogger logger, string name);
}
