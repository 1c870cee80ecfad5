using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Adapts a CRD's CEL rules (x-kubernetes-validations) so that they reject only an update that makes a valid value invalid. An object that
/// is already invalid can then still be recreated, have its status updated, and be fixed field by field.
/// </summary>
internal static class CelRuleRatcheting
{
    private const string Key = "x-kubernetes-validations";

    /// <summary>
    /// The first Kubernetes minor version on which cpctl installs its CRDs with CEL validation rules. CEL is stable in 1.29; cpctl waits
    /// one more version because the previous version's API servers still run during an upgrade.
    /// </summary>
    private const int Since = 30;

    /// <summary>Rewrites the rules of a CRD in place, or removes them if the release does not support them.</summary>
    /// <param name="definition">The CRD as written in the source.</param>
    /// <param name="server">The API server's version; null if unknown.</param>
    public static void Adapt(JsonObject definition, ReleaseVersion? server)
    {
        foreach (var schema in Objects(definition).Where(schema => schema.ContainsKey(Key)).ToList())
        {
            if (server is not { Minor: >= Since })
                schema.Remove(Key);
            foreach (var rule in schema[Key]?.AsArray() ?? [])
                rule!["rule"] = ForEdits((string)rule["rule"]!);
        }
    }

    /// <summary>
    /// Rewrites a CEL rule to reject only an update from a valid value to an invalid one. The new rule uses oldSelf, so API servers skip it
    /// on create. An unchanged value always passes, even if the original rule can't evaluate it, such as a duration of 1,000 years.
    /// </summary>
    private static string ForEdits(string rule) =>
        rule.Contains("oldSelf", StringComparison.Ordinal)
            ? rule
            : $"({rule}) || self == oldSelf || !({rule.Replace("self", "oldSelf", StringComparison.Ordinal)})";

    /// <summary>Enumerates every JSON object in a tree, at any depth.</summary>
    internal static IEnumerable<JsonObject> Objects(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => Objects(field.Value)).Prepend(fields),
            JsonArray items => items.SelectMany(Objects),
            _ => [],
        };
}
