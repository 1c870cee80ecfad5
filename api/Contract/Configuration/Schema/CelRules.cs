using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// The x-kubernetes-validations of a definition, as an API server gets them: they refuse only the edit that breaks a rule. An object that
/// broke it before can still be created again, get a status and be corrected field by field.
/// </summary>
internal static class CelRules
{
    private const string Key = "x-kubernetes-validations";

    /// <summary>
    /// First minor release of 1.x that gets rules. They are stable in the one before, which still runs during an upgrade.
    /// </summary>
    private const int Since = 30;

    /// <summary>Changes the rules of a definition in place, or removes them if the release has none.</summary>
    /// <param name="definition">As it is written.</param>
    /// <param name="server">Null when it is not known.</param>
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
    /// API servers skip a rule with oldSelf when an object is created. The comparison is for stored values with which the rule ends in an
    /// error, such as a duration of 1,000 years.
    /// </summary>
    private static string ForEdits(string rule) =>
        rule.Contains("oldSelf", StringComparison.Ordinal)
            ? rule
            : $"({rule}) || self == oldSelf || !({rule.Replace("self", "oldSelf", StringComparison.Ordinal)})";

    /// <summary>Every object in a tree.</summary>
    internal static IEnumerable<JsonObject> Objects(JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => Objects(field.Value)).Prepend(fields),
            JsonArray items => items.SelectMany(Objects),
            _ => [],
        };
}
