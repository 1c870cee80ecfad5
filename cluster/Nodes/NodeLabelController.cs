using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Labels control-plane Nodes with their role, which NodeRestriction forbids their kubelets to do. After a promotion or demotion it
/// also adds or removes the role's taint. Runs in the leading operator.
/// </summary>
public sealed partial class NodeLabelController : KeyedController<string>
{
    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlane> _controlPlanes;
    private readonly Informer<ControlPlaneNode> _controlPlaneNodes;
    private readonly Informer<KubeNode> _nodes;

    public NodeLabelController(
        IKubernetesClient client,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> controlPlaneNodes,
        Informer<KubeNode> nodes,
        TimeProvider time,
        ILogger<NodeLabelController> logger
    )
        : base(Declaration.Name, time, logger)
    {
        _client = client;
        _controlPlanes = controlPlanes;
        _controlPlaneNodes = controlPlaneNodes;
        _nodes = nodes;
        Read(controlPlanes);
        FollowEach(controlPlaneNodes, node => node.Metadata.Name!);
        FollowEach(nodes, node => node.Metadata.Name!);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "node-labels",
            Reads: ["ControlPlane", "ControlPlaneNode"],
            Writes: [MultiWriterDeclarations.NodeLabels, MultiWriterDeclarations.NodeTaints]
        );

    protected override IEnumerable<string> InitialKeys => _nodes.List().Select(node => node.Metadata.Name!);

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        if (_controlPlaneNodes.Get(null, name) is { } own && _nodes.Get(null, name) is { } node && Patch(own, node) is { } patch)
        {
            await _client.MergePatchAsync(ResourceTypes.Nodes, null, name, patch, cancellationToken);
            LogLabelled(Logger, name, own.Spec.Role);
        }

        return ReconcileResult.Done;
    }

    private JsonObject? Patch(ControlPlaneNode own, KubeNode node)
    {
        var isControlPlane = own.Spec.Role == NodeRoles.ControlPlane;
        var hasChanged = own.Metadata.Annotations?.ContainsKey(WellKnownNames.RoleChangedAnnotation) == true;
        if (isControlPlane == (node.Metadata.Labels?.ContainsKey(NodeLabels.ControlPlane) == true) || !(isControlPlane || hasChanged))
            return null;

        var patch = MetadataPatch.Label(NodeLabels.ControlPlane, isControlPlane ? "" : null);
        if (!hasChanged)
            return patch;

        // Update the taint here, as a kubelet sets taints only when it registers. Add none if the user has set registerWithTaints.
        var taints = (node.Spec?.Taints ?? []).Where(taint => taint.Key != NodeLabels.ControlPlane).ToList();
        if (isControlPlane && _controlPlanes.Get(null, ControlPlane.OnlyName)?.Spec.Kubelet?.Configuration?["registerWithTaints"] is null)
            taints.Add(new Taint { Key = NodeLabels.ControlPlane, Effect = "NoSchedule" });
        patch["metadata"]!["resourceVersion"] = node.Metadata.ResourceVersion;
        patch["spec"] = new JsonObject
        {
            ["taints"] = new JsonArray([.. taints.Select(taint => JsonSerializer.SerializeToNode(taint, ApiJson.Default.Taint))]),
        };
        return patch;
    }

    [LoggerMessage(4120, LogLevel.Information, "Node {Name} labelled for its role, {Role}.")]
    private static partial void LogLabelled(ILogger logger, string name, string role);
}
