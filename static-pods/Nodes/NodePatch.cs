using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;

namespace Cpctl.StaticPods.Nodes;

/// <summary>Merge patches of a ControlPlaneNode's spec.</summary>
internal static class NodePatch
{
    /// <summary>Sets one field as a whole: a merge would keep what the new value lacks.</summary>
    /// <param name="field">Its name in the spec.</param>
    /// <param name="value">Null removes it.</param>
    /// <param name="type">Of the value.</param>
    public static JsonObject Of<T>(string field, T? value, JsonTypeInfo<T> type)
        where T : class
    {
        var json = value is null ? null : JsonSerializer.SerializeToNode(value, type);
        if (json is JsonObject fields)
        {
            foreach (var property in type.Properties)
                fields.TryAdd(property.Name, null);
        }

        return new JsonObject { ["spec"] = new JsonObject { [field] = json } };
    }

    /// <summary>Refused when anybody changed the object since it was looked at.</summary>
    public static Task<ControlPlaneNode> SendAsync(
        IKubernetesClient client,
        ControlPlaneNode node,
        JsonObject patch,
        CancellationToken cancellationToken
    )
    {
        patch["metadata"] = new JsonObject { ["resourceVersion"] = node.Metadata.ResourceVersion };
        return client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, node.Metadata.Name!, patch, cancellationToken);
    }
}
