using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>One YAML document as JSON, with the source position of each field.</summary>
internal sealed class ParsedYamlDocument(
    JsonNode? root,
    Dictionary<string, (TextPosition Key, TextPosition Value)> positions,
    Dictionary<string, string> texts,
    TextPosition start
)
{
    public JsonNode? Root { get; } = root;

    /// <summary>Returns the position of the field's name, or of its nearest ancestor that is in the text.</summary>
    public TextPosition KeyOf(string path) => Nearest(path).Key;

    /// <summary>Returns the position of the field's value, or of its nearest ancestor that is in the text.</summary>
    public TextPosition ValueOf(string path) => Nearest(path) is var (key, value) && positions.ContainsKey(path) ? value : key;

    /// <summary>Returns a scalar as it was written, without its quotes; null for mappings and lists.</summary>
    public string? TextOf(string path) => texts.GetValueOrDefault(path);

    private (TextPosition Key, TextPosition Value) Nearest(string path)
    {
        while (path.Length > 0)
        {
            if (positions.TryGetValue(path, out var found))
                return found;

            path = path[..Math.Max(0, path.LastIndexOfAny(['.', '[']))];
        }

        return (start, start);
    }
}
