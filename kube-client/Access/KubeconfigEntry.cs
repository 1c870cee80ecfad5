using System.Text;
using System.Text.Json.Nodes;

namespace Cpctl.KubeClient.Access;

/// <summary>
/// A YAML mapping in a kubeconfig, such as a user or cluster. Reading a field of the wrong type throws a <see cref="FormatException"/> that
/// does not reveal the field's value.
/// </summary>
/// <param name="Fields">The mapping.</param>
/// <param name="File">The full path of the kubeconfig that contains it.</param>
/// <param name="Title">How errors name it, such as <c>user "jane"</c>.</param>
internal sealed record KubeconfigEntry(JsonObject Fields, string File, string Title)
{
    /// <summary>Reads a string field; null if it is missing or empty, which client-go treats alike.</summary>
    public string? Text(string field) =>
        Fields[field] switch
        {
            null => null,
            JsonValue value => value.ToString() is { Length: > 0 } text ? text : null,
            _ => throw Wrong(field, "a single value"),
        };

    public bool Flag(string field) =>
        Fields[field] is { } node
        && (node is JsonValue value && value.TryGetValue(out bool flag) ? flag : throw Wrong(field, "true or false"));

    public JsonArray List(string field) => Fields[field] is { } node ? node as JsonArray ?? throw Wrong(field, "a list") : [];

    public KubeconfigEntry? Mapping(string field) => Fields[field] is { } node ? Child(node, field) : null;

    public IEnumerable<KubeconfigEntry> Mappings(string field) => List(field).OfType<JsonNode>().Select(item => Child(item, field));

    /// <summary>
    /// Finds an item by name in a list such as <c>users</c>, and returns its inner mapping (empty if absent); null if no item matches.
    /// </summary>
    public KubeconfigEntry? Named(string list, string? name, string inner) =>
        Mappings(list).FirstOrDefault(item => item.Text("name") == name) is { } found
            ? new KubeconfigEntry(found.Mapping(inner)?.Fields ?? [], File, $"{inner} \"{name}\"")
            : null;

    /// <summary>Reads a base64-encoded field and returns the decoded text; null if the field is missing.</summary>
    public string? Decoded(string field)
    {
        if (Text(field) is not { } data)
            return null;

        var bytes = new byte[data.Length];
        return Convert.TryFromBase64String(data, bytes, out var length)
            ? Encoding.UTF8.GetString(bytes, 0, length)
            : throw Wrong(field, "base64");
    }

    /// <summary>Resolves a path relative to the kubeconfig file that contains it.</summary>
    public string FullPath(string path) => Path.GetFullPath(path, Path.GetDirectoryName(File) ?? "/");

    public override string ToString() => Title;

    private KubeconfigEntry Child(JsonNode node, string field) =>
        new(node as JsonObject ?? throw Wrong(field, "made of names and values"), File, $"{field} of {Title}");

    private FormatException Wrong(string field, string expected) => new($"{field} of {Title} is not {expected}");
}
