using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;

namespace Cpctl.Cluster.AddOns;

/// <summary>
/// The state of an add-on's rollout. It is stored in the workload's annotations, so it is written together with the pod template, and
/// changing the fallback template takes the same permission as changing the workload.
/// </summary>
/// <param name="Template">The pod template.</param>
/// <param name="Previous">The template to fall back to; null unless <paramref name="Template"/> is still being rolled out.</param>
/// <param name="FailedAttempt">Identifies the template and the retry that failed; null if none did.</param>
/// <param name="Failure">Why that attempt failed.</param>
internal sealed record AddOnRolloutState(
    JsonObject Template,
    JsonObject? Previous = null,
    string? FailedAttempt = null,
    string? Failure = null
)
{
    /// <summary>The pod annotation that identifies the template as cpctl rendered it.</summary>
    public const string IdAnnotation = "cpctl.dev/template";

    private const string PreviousAnnotation = "cpctl.dev/previous-template";
    private const string AttemptAnnotation = "cpctl.dev/failed-attempt";
    private const string FailureAnnotation = "cpctl.dev/failure";

    /// <summary>The template's id; null if an earlier release or another tool wrote it.</summary>
    public string? Id => (string?)Template["metadata"]?["annotations"]?[IdAnnotation];

    /// <summary>Whether the add-on's Deployment is paused (spec.paused), so that it replaces no more pods.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// A key for comparing rollout states. Two states have the same key exactly if the workload needs no update between them.
    /// </summary>
    public (string?, bool, string?, bool) Key => (Id, Previous is null, FailedAttempt, IsPaused);

    /// <summary>The state of a finished rollout: the rendered workload's pod template, with no previous template to fall back to.</summary>
    public static AddOnRolloutState Rendered(JsonObject workload)
    {
        var template = workload["spec"]!["template"]!.DeepClone().AsObject();
        var id = BuiltInManifestSets.Hash(template.ToJsonString());
        (template["metadata"]!["annotations"] ??= new JsonObject())[IdAnnotation] = id;
        return new(template);
    }

    public static AddOnRolloutState Live(JsonObject workload)
    {
        var template = workload["spec"]!["template"]!.DeepClone().AsObject();
        (template["metadata"] as JsonObject)?.Remove("creationTimestamp");
        var notes = workload["metadata"]?["annotations"];
        return new(
            template,
            Parse((string?)notes?[PreviousAnnotation]),
            (string?)notes?[AttemptAnnotation],
            (string?)notes?[FailureAnnotation]
        )
        {
            IsPaused = (bool?)workload["spec"]!["paused"] == true,
        };
    }

    /// <summary>
    /// Returns a copy of the rendered DaemonSet or Deployment with this rollout state's pod template, annotations and pause setting.
    /// </summary>
    public JsonObject On(AddOnDefinition addOn, JsonObject rendered)
    {
        var workload = rendered.DeepClone().AsObject();
        var (spec, notes) = (workload["spec"]!, workload["metadata"]!["annotations"] ??= new JsonObject());
        spec["template"] = Template.DeepClone();
        if (Previous is not null)
            notes[PreviousAnnotation] = Previous.ToJsonString();
        if (FailedAttempt is not null)
            (notes[AttemptAnnotation], notes[FailureAnnotation]) = (FailedAttempt, Failure);

        // Use OnDelete only while the operator replaces the pods. Rollbacks and `kubectl rollout restart` need the DaemonSet to do it.
        if (addOn.IsDaemonSet && Previous is not null)
            spec["updateStrategy"]!["type"] = "OnDelete";
        if (IsPaused)
            spec["paused"] = true;
        return workload;
    }

    private static JsonObject? Parse(string? text) => StrictJson.TryParse(text) as JsonObject;
}
