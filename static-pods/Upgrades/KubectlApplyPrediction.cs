using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Predicts what an object would become after <c>kubectl apply</c> or <c>kubectl replace</c> of a file. Pure.</summary>
public static class KubectlApplyPrediction
{
    public const string LastAppliedAnnotation = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>The object that <c>kubectl apply</c> was given last; null if it has never applied one.</summary>
    public static JsonObject? LastApplied(ObjectMeta? metadata) =>
        StrictJson.TryParse(metadata?.Annotations?.GetValueOrDefault(LastAppliedAnnotation)) as JsonObject;

    /// <summary>
    /// Merges as <c>kubectl apply</c> does: an omitted field keeps its value, unless the file that was applied last had it.
    /// </summary>
    /// <param name="present">The stored fields; null gives the result of <c>kubectl replace</c>.</param>
    public static JsonObject Merge(JsonObject? present, JsonObject written, JsonObject? lastApplied) =>
        SpecPatch.Merge(present, Patch(written, lastApplied));

    /// <summary>
    /// Builds a merge patch that sets the fields in the file, and removes those that were in the last applied file but no longer are.
    /// </summary>
    public static JsonObject Patch(JsonObject written, JsonObject? last)
    {
        var patch = written.DeepClone().AsObject();
        foreach (var (name, before) in last ?? [])
        {
            if (!written.ContainsKey(name))
                patch[name] = null;
            else if (written[name] is JsonObject inner)
                patch[name] = Patch(inner, before as JsonObject);
        }

        return patch;
    }

    /// <summary>The spec after <c>kubectl apply</c>.</summary>
    public static ControlPlaneSpec Applied(ControlPlaneSpec present, JsonObject written, JsonObject? lastApplied = null) =>
        Complete(
            Merge(JsonSerializer.SerializeToNode(present, ApiJson.Default.ControlPlaneSpec)!.AsObject(), written, lastApplied),
            present
        );

    /// <summary>The spec after <c>kubectl replace</c>: omitted fields get their defaults.</summary>
    public static ControlPlaneSpec Replaced(ControlPlaneSpec present, JsonObject written) => Complete(Merge(null, written, null), present);

    /// <summary>
    /// Builds a spec from a file's fields. The API endpoint, cpctl's image and kubeProxy.enabled keep their present values if the file
    /// omits them, as they do in the operator.
    /// </summary>
    private static ControlPlaneSpec Complete(JsonObject fields, ControlPlaneSpec present)
    {
        var spec = fields.Deserialize(ApiJson.Default.ControlPlaneSpec)!;
        return spec with
        {
            ControlPlaneEndpoint = spec.ControlPlaneEndpoint ?? present.ControlPlaneEndpoint,
            Images = spec.Images with { Cpctl = spec.Images.Cpctl ?? present.Images.Cpctl },
            KubeProxy = spec.KubeProxy with { Enabled = spec.KubeProxy.Enabled ?? present.KubeProxy.Enabled },
        };
    }
}
