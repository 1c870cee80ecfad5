using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Reads YAML and JSON texts as kubectl does: YAML 1.1 (<c>0644</c> is octal, <c>yes</c> is true), merge keys, tags, and JSON values one
/// after another.
/// </summary>
public static class KubectlDocumentReader
{
    private const string ListSuffix = "List";

    /// <summary>
    /// Returns the first document, or null if there is none. kubectl ignores later documents in a kubeconfig or an exec plugin's output.
    /// </summary>
    /// <exception cref="YamlFormatException">The text is neither YAML nor JSON.</exception>
    public static JsonNode? FirstDocument(string text) => KubectlYamlReader.ReadAll(text) is [var first, ..] ? first : null;

    /// <summary>
    /// Returns the non-empty documents of a manifest. Like kubectl, it adds a missing final newline, which affects a block scalar at the
    /// end.
    /// </summary>
    /// <exception cref="YamlFormatException">The text is neither YAML nor JSON.</exception>
    public static IReadOnlyList<JsonNode> Documents(string text) => KubectlYamlReader.ReadAll(text.EndsWith('\n') ? text : $"{text}\n");

    /// <summary>
    /// Returns the API objects of a document: the items of a list, or else the document itself. Items without a kind get it from the list,
    /// such as ConfigMap from ConfigMapList.
    /// </summary>
    public static IEnumerable<JsonNode?> Objects(JsonNode? document)
    {
        if (document is not JsonObject list || !IsList(list))
            return [document];

        var kind = Text(list["kind"]);
        var items = list["items"] as JsonArray ?? [];
        foreach (var item in items.OfType<JsonObject>().Where(item => Text(item["kind"]) is "" && Text(item["apiVersion"]) is ""))
        {
            item["apiVersion"] = Text(list["apiVersion"]);
            item["kind"] = kind.EndsWith(ListSuffix, StringComparison.Ordinal) ? kind[..^ListSuffix.Length] : kind;
        }

        return items.SelectMany(Objects);
    }

    /// <summary>
    /// Whether the document is a list of API objects. kubectl checks only for an <c>items</c> field. This check is stricter, so that a
    /// custom resource with an <c>items</c> field of its own is not mistaken for a list.
    /// </summary>
    private static bool IsList(JsonObject document) =>
        document.TryGetPropertyValue("items", out var items)
        && (
            Text(document["kind"]) == ListSuffix || (document["metadata"] as JsonObject)?["name"] is null
                ? items is null or JsonArray
                : items is JsonArray { Count: > 0 } all && all.All(item => (item as JsonObject)?["metadata"] is not null)
        );

    private static string Text(JsonNode? node) => node is JsonValue value && value.TryGetValue(out string? text) ? text : "";
}
