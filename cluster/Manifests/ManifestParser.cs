using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Cluster.Manifests;

/// <summary>Reads manifests as people write them for kubectl.</summary>
public static class ManifestParser
{
    /// <param name="source">Named in errors: a file, or a ConfigMap's key.</param>
    /// <param name="text">YAML or JSON, any number of documents.</param>
    /// <returns>The objects, each with apiVersion, kind and metadata.name. A List is flattened into its items.</returns>
    /// <exception cref="FormatException">The text is not YAML, or a document can't be applied; the message says where and why.</exception>
    public static IReadOnlyList<JsonObject> Read(string source, string text)
    {
        IReadOnlyList<JsonNode> documents;
        try
        {
            documents = KubectlDocumentReader.Documents(text);
        }
        catch (YamlFormatException e)
        {
            throw new FormatException($"{source}:{e.Position} is not YAML: {e.Message}", e);
        }

        return
        [
            .. documents.SelectMany(
                (document, index) =>
                    KubectlDocumentReader.Objects(document).Select(one => Checked(one, $"document {index + 1} of {source}"))
            ),
        ];
    }

    private static JsonObject Checked(JsonNode? document, string place)
    {
        if (document is not JsonObject obj)
            throw new FormatException($"{place} is not an object with apiVersion, kind and metadata");
        var missing =
            string.IsNullOrEmpty(Text(obj["apiVersion"])) ? "apiVersion"
            : string.IsNullOrEmpty(Text(obj["kind"])) ? "kind"
            : obj["metadata"] is not JsonObject metadata || string.IsNullOrEmpty(Text(metadata["name"])) ? "metadata.name"
            : null;
        if (missing is not null)
            throw new FormatException($"{place} has no {missing}");
        var reference = ManifestObjectReference.Of(obj);
        if (!reference.IsAddressable)
            throw new FormatException($"{place}, {reference}, has an apiVersion, kind, namespace or name that no object can have");
        return reference.BelongsToCpctl
            ? throw new FormatException($"{place} is {reference}, which cpctl manages itself; remove it from the manifests")
            : obj;
    }

    private static string? Text(JsonNode? node) => node is JsonValue value && value.TryGetValue(out string? text) ? text : null;
}
