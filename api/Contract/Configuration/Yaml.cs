using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>YAML to JSON nodes and back, without reflection.</summary>
public static class Yaml
{
    /// <summary>Reads the only document of a text; null when the text is empty.</summary>
    /// <exception cref="YamlFormatException">The text is not YAML, or has more than one document.</exception>
    public static JsonNode? Read(string text)
    {
        var documents = YamlReader.ReadAll(text);
        return documents.Count switch
        {
            0 => null,
            1 => documents[0].Root,
            _ => throw new YamlFormatException("expected one document, found several separated by ---", new TextPosition(1, 1)),
        };
    }

    /// <summary>Reads every non-empty YAML document of a text.</summary>
    /// <exception cref="YamlFormatException">The text is not YAML.</exception>
    public static IReadOnlyList<JsonNode> ReadAll(string text) =>
        [.. YamlReader.ReadAll(text).Select(document => document.Root).OfType<JsonNode>()];

    /// <summary>Writes JSON as block-style YAML, with keys in the node's order and a final line break.</summary>
    public static string Write(JsonNode? node) => YamlWriter.Write(node);
}
