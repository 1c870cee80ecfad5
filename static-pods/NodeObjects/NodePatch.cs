using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Merge patches of a ControlPlaneNode's spec.</summary>
public static class NodePatch
{
    /// <summary>Replaces one field as a whole.</summary>
    /// <param name="field">The field's name in the spec.</param>
    /// <param name="value">The new value; null removes the field.</param>
    public static JsonObject Of<T>(string field, T? value, JsonTypeInfo<T> type)
        where T : class => new() { ["spec"] = new JsonObject { [field] = value is null ? null : MergePatchValue.Whole(value, type) } };

    /// <summary>Sends the patch with the node's resourceVersion, so that it fails if the object has changed since it was read.</summary>
    public static Task<ControlPlaneNode> SendAsync(
        IKubernetesClient client,
        ControlPlaneNode node,
        JsonObject patch,
        CancellationToken cancellationToken
    )
    {
        (patch["metadata"] ??= new JsonObject())["resourceVersion"] = node.Metadata.ResourceVersion;
        return client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, node, patch, cancellationToken);
    }
}
