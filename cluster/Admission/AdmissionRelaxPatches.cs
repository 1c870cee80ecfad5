using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Admission;

/// <summary>
/// Builds the merge patches that make a webhook fail open or a policy binding only warn, and the patches that undo this. The original
/// values are saved in the object by the same patch, so an interruption can't lose them. Pure.
/// </summary>
internal static class AdmissionRelaxPatches
{
    /// <summary>
    /// The key of the label and the annotation on a relaxed webhook configuration or policy binding. The label holds the format version.
    /// The annotation holds the original values as JSON: each webhook's fields under its name, or a binding's under "spec".
    /// </summary>
    public const string Key = "cpctl.dev/relaxed";

    public const string Selector = $"{Key}={Format}";

    private const string Format = "1";

    private static readonly string[] Fields = ["failurePolicy", "timeoutSeconds", "validationActions"];

    public static bool IsRelaxed(AdmissionWebhookOrPolicy stored) => stored.Metadata.Labels?.ContainsKey(Key) == true;

    /// <param name="isInTheWay">Tells whether a given webhook or binding spec could block the cluster's start.</param>
    /// <returns>The merge patch that makes the webhook or binding fail open; null if nothing has to change.</returns>
    public static JsonObject? Relax(AdmissionWebhookOrPolicy stored, Func<JsonNode, bool> isInTheWay)
    {
        var (patch, former, isChanged) = (Content(stored), Former(stored) ?? [], false);
        foreach (var (name, part) in Parts(patch).Where(one => isInTheWay(one.Part)))
        {
            foreach (var field in Fields)
            {
                if (part[field] is not { } value || JsonNode.DeepEquals(value, Relaxed(field, value)))
                    continue;
                if (former[name] is not JsonObject values)
                    former[name] = values = [];
                values[field] = value.DeepClone();
                part[field] = Relaxed(field, value);
                isChanged = true;
            }
        }

        return isChanged ? Marked(patch, stored, former.ToJsonString()) : null;
    }

    /// <summary>Builds the patch that restores a relaxed object's original values, except in fields that were edited since.</summary>
    /// <returns>The merge patch; null if the original values can't be read from the object's annotation.</returns>
    public static JsonObject? Undo(AdmissionWebhookOrPolicy stored)
    {
        if (Former(stored) is not { } former)
            return null;
        var patch = Content(stored);
        foreach (var (name, part) in Parts(patch))
        {
            foreach (var field in Fields)
            {
                if ((former[name] as JsonObject)?[field] is { } value && JsonNode.DeepEquals(part[field], Relaxed(field, value)))
                    part[field] = value.DeepClone();
            }
        }

        return Marked(patch, stored, former: null);
    }

    /// <summary>The webhooks of a configuration that cpctl made fail open; none for a policy binding.</summary>
    public static IEnumerable<JsonNode> Webhooks(AdmissionWebhookOrPolicy stored) =>
        (stored.Webhooks ?? []).OfType<JsonNode>().Where(webhook => Former(stored)?[(string)webhook["name"]!] is not null);

    /// <summary>
    /// The value that a webhook's field gets to make the webhook fail open. The timeout is set to the minimum, because every write still
    /// waits that long for a dead webhook. With the default of ten seconds, no component could renew its Lease.
    /// </summary>
    private static JsonNode? Relaxed(string field, JsonNode value) =>
        StrictJson.Parse(
            field switch
            {
                "failurePolicy" => "\"Ignore\"",
                "timeoutSeconds" => "1",
                _ => value.ToJsonString().Replace("\"Deny\"", "\"Warn\"", StringComparison.Ordinal),
            }
        );

    private static JsonObject? Former(AdmissionWebhookOrPolicy stored) =>
        StrictJson.TryParse(stored.Metadata.Annotations?.GetValueOrDefault(Key)) as JsonObject;

    private static JsonObject Content(AdmissionWebhookOrPolicy stored) =>
        stored.Spec is { } spec
            ? new JsonObject { ["spec"] = spec.DeepClone() }
            : new JsonObject { ["webhooks"] = stored.Webhooks?.DeepClone() };

    private static IEnumerable<(string Name, JsonNode Part)> Parts(JsonObject content) =>
        (content["webhooks"] as JsonArray ?? [])
            .Append(content["spec"])
            .OfType<JsonNode>()
            .Select(part => ((string?)part["name"] ?? "spec", part));

    /// <param name="former">The original values; null to remove the label and the annotation.</param>
    private static JsonObject Marked(JsonObject patch, AdmissionWebhookOrPolicy stored, string? former)
    {
        patch["metadata"] = new JsonObject
        {
            ["resourceVersion"] = stored.Metadata.ResourceVersion,
            ["labels"] = new JsonObject { [Key] = former is null ? null : Format },
            ["annotations"] = new JsonObject { [Key] = former },
        };
        return patch;
    }
}
