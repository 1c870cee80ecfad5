using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Rewrites a file to the current version of cpctl's API. Comments, order and quotes are preserved.</summary>
public static class ApiVersionMigration
{
    /// <param name="text">YAML or JSON, with any number of documents of any kind.</param>
    /// <returns>The new text, and the number of objects that had the earlier version.</returns>
    /// <exception cref="YamlFormatException">The text is not YAML, or an apiVersion is not written literally.</exception>
    public static (string Text, int Objects) Migrate(string text)
    {
        var lines = text.Split('\n');
        var places = YamlReader.ReadAll(text).SelectMany(document => Earlier(document, document.Root, FieldPath.Root)).ToList();

        // A YAML alias has its anchor's position, so skip duplicates. Replace from right to left, because the new apiVersion is shorter and
        // would shift later columns.
        foreach (var place in places.Distinct().OrderByDescending(place => place.Column))
        {
            var line = place.Line <= lines.Length ? lines[place.Line - 1] : "";
            var start = line.IndexOf(CpctlApiGroup.Earlier, Math.Min(place.Column - 1, line.Length), StringComparison.Ordinal);
            lines[place.Line - 1] =
                start >= 0
                    ? line.Remove(start, CpctlApiGroup.Earlier.Length).Insert(start, CpctlApiGroup.Current)
                    : throw new YamlFormatException($"apiVersion is not written as {CpctlApiGroup.Earlier}", place);
        }

        return (string.Join('\n', lines), places.Count);
    }

    /// <summary>Finds the position of each apiVersion that names cpctl's previous API version, also in the items of a List.</summary>
    private static IEnumerable<TextPosition> Earlier(ParsedYamlDocument document, JsonNode? node, FieldPath path)
    {
        if (node is not JsonObject obj)
            return [];
        var items = obj["items"] as JsonArray ?? [];
        var inItems = items.SelectMany((item, index) => Earlier(document, item, path.Field("items").Item(index)));
        return obj["apiVersion"]?.ToString() == CpctlApiGroup.Earlier
            ? inItems.Prepend(document.ValueOf(path.Field("apiVersion").ToString()))
            : inItems;
    }
}
