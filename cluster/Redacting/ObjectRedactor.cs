using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Redacting;

/// <summary>
/// Redacts the fields of objects that may hold secrets of any form: container environment values, extraEnv and extraFiles of components, a
/// machine's files and units, and kubectl's last-applied annotation. Names are kept.
/// </summary>
public static class ObjectRedactor
{
    private const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";
    private const string Machine = "poolMachine";

    /// <summary>
    /// The names of the JSON fields whose values are redacted: a component's extra files and environment variables, and a node's machine
    /// configuration.
    /// </summary>
    private static readonly string[] Extras = ["extraEnv", "extraFiles", Machine];

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <param name="text">A response of the API server; text that is not JSON is returned unchanged.</param>
    public static string OfJson(string text) =>
        IsConcerned(text) && StrictJson.TryParse(text) is { } root && Remove(root) ? root.ToJsonString(Indented) : text;

    /// <param name="text">A manifest.</param>
    /// <exception cref="InvalidDataException">The text is not valid YAML, so it can't be redacted safely.</exception>
    public static string OfYaml(string text)
    {
        if (!IsConcerned(text))
            return text;
        try
        {
            var documents = Yaml.ReadAll(text);
            var changed = documents.Count(Remove);
            return changed == 0 ? text : string.Join("---\n", documents.Select(Yaml.Write));
        }
        catch (YamlFormatException e)
        {
            throw new InvalidDataException($"it may hold values of an environment and is no YAML: {e.Message}", e);
        }
    }

    private static bool IsConcerned(string text) =>
        text.Contains("env", StringComparison.Ordinal)
        || Extras.Any(extra => text.Contains(extra, StringComparison.Ordinal))
        || text.Contains(LastApplied, StringComparison.Ordinal);

    private static bool Remove(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject fields:
                var changed = false;
                if (fields["env"] is JsonArray variables)
                {
                    foreach (var variable in variables.OfType<JsonObject>().Where(variable => variable["value"] is not null))
                    {
                        variable["value"] = TextRedactor.Mark;
                        changed = true;
                    }
                }

                if (fields.ContainsKey(LastApplied))
                {
                    fields[LastApplied] = TextRedactor.Mark;
                    changed = true;
                }

                foreach (var values in Extras.Select(extra => fields[extra]).OfType<JsonObject>())
                {
                    var isMachine = values.GetPropertyName() == Machine;
                    foreach (var name in values.Select(value => value.Key).Where(name => !(isMachine && name == "id")).ToList())
                        values[name] = TextRedactor.Mark;
                    changed |= values.Count > 0;
                }

                foreach (var field in fields)
                    changed |= Remove(field.Value);
                return changed;
            case JsonArray items:
                return items.Aggregate(false, (any, item) => Remove(item) | any);
            default:
                return false;
        }
    }
}
