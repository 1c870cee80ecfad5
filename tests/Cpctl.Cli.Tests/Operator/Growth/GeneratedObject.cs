using System.Text.Json.Nodes;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>An object that takes no room until somebody asks for it.</summary>
/// <param name="Plural">Its kind.</param>
/// <param name="Namespace">Null when it has none.</param>
/// <param name="Name">Its name.</param>
/// <param name="Make">Its content, with metadata; anew each time.</param>
internal sealed record GeneratedObject(string Plural, string? Namespace, string Name, Func<JsonObject> Make)
{
    public long Version { get; init; }

    /// <summary>None of cpctl's business: a node's lease, or what applications store.</summary>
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

    /// <summary>Of selectors only those that cpctl uses: a name, and one label that is there, is not there, or has a value.</summary>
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
