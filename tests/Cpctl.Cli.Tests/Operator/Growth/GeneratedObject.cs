using System.Text.Json.Nodes;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>An API object that is generated only when it is requested, to save memory.</summary>
/// <param name="Plural">Its kind.</param>
/// <param name="Namespace">Null when it has none.</param>
/// <param name="Name">Its name.</param>
/// <param name="Make">Its content, with metadata; anew each time.</param>
internal sealed record GeneratedObject(string Plural, string? Namespace, string Name, Func<JsonObject> Make)
{
    public long Version { get; init; }

    /// <summary>Whether the object is irrelevant to cpctl, such as a node's lease or an application's data.</summary>
    public bool IsForeign { get; init; }

    public JsonObject Json()
    {
        var json = Make();
        var metadata = (json["metadata"] ??= new JsonObject()).AsObject();
        metadata["name"] = Name;
        metadata["namespace"] = Namespace;
        metadata["uid"] = $"uid-of-{Name}";
        metadata["resourceVersion"] = $"{Version}";
        return json;
    }

    /// <summary>
    /// Whether the object matches a selector. Only those that cpctl uses are supported: a name, or one label's presence, absence or value.
    /// </summary>
    public bool IsSelected(string? ns, string? labels, string? fields) =>
        (ns is null || ns == Namespace)
        && (fields is null || fields == $"metadata.name={Name}")
        && labels?.Split('=') switch
        {
            null => true,
            [var key, var value] => Label(key) == value,
            _ => (Label(labels.TrimStart('!')) is null) == labels.StartsWith('!'),
        };

    private string? Label(string key) => (string?)Make()["metadata"]?["labels"]?[key];
}
