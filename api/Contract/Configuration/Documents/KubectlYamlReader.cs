using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using SharpYaml.Events;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Reads YAML and JSON as kubectl does. cpctl's own files are read by the stricter <see cref="YamlReader"/>.</summary>
internal sealed class KubectlYamlReader
{
    private const int MaxDepth = 100;

    /// <summary>
    /// The maximum number of nodes that YAML aliases may add to a document. Aliases can make a small text expand without bound.
    /// </summary>
    private const int MaxExpansion = 200_000;

    /// <summary>A long scalar counts towards <see cref="MaxExpansion"/> as one extra YAML node per this many characters.</summary>
    private const int CharactersPerNode = 64;

    private readonly List<ParsingEvent> _events;

    /// <summary>Maps the parser event index of each YAML alias to the index at which the anchored node begins.</summary>
    private readonly Dictionary<int, int> _targets = [];

    private int _budget;

    private KubectlYamlReader(string text) => (_events, _budget) = (YamlEventParser.Of(text), MaxExpansion + text.Length);

    /// <summary>Reads every document of a YAML or JSON text, except empty and null ones.</summary>
    /// <exception cref="YamlFormatException">The text is neither YAML nor a sequence of JSON values.</exception>
    public static IReadOnlyList<JsonNode> ReadAll(string text)
    {
        // Remove the byte order marks. Files that were joined with `cat` may have one at the start of each part.
        text = text.TrimStart('\uFEFF').Replace("\n\uFEFF", "\n", StringComparison.Ordinal);
        return [.. (ReadJson(text) ?? new KubectlYamlReader(text).ReadYaml()).OfType<JsonNode>()];
    }

    /// <returns>Null when the text is not JSON, and may be YAML.</returns>
    private static List<JsonNode?>? ReadJson(string text)
    {
        if (!text.AsSpan().TrimStart().StartsWith('{'))
            return null;

        var values = new List<JsonNode?>();
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text), new() { AllowMultipleValues = true, MaxDepth = MaxDepth });
        try
        {
            while (reader.Read())
                values.Add(FromJson(JsonElement.ParseValue(ref reader)));
            return values;
        }
        catch (JsonException e) when (values.Count > 1)
        {
            var position = new TextPosition((int)(e.LineNumber ?? 0) + 1, (int)(e.BytePositionInLine ?? 0) + 1);
            throw new YamlFormatException("it begins with several JSON values, and this one is not valid JSON", position, e);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static JsonNode? FromJson(JsonElement element)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                var fields = new JsonObject();
                foreach (var field in element.EnumerateObject())
                    fields[field.Name] = FromJson(field.Value);
                return fields;
            case JsonValueKind.Array:
                return new JsonArray([.. element.EnumerateArray().Select(FromJson)]);
            case JsonValueKind.Number:
                return KubectlYamlScalarConverter.Value(element);
            case JsonValueKind.String:
                return JsonValue.Create(element.GetString());
            default:
                return JsonValue.Create(element);
        }
    }

    private static YamlFormatException Error(string message, ParsingEvent at) => new(message, YamlEventParser.PositionOf(at.Start));

    private static T Resolved<T>(Scalar scalar, Func<Scalar, T> resolve)
    {
        try
        {
            return resolve(scalar);
        }
        catch (FormatException e)
        {
            throw Error(e.Message, scalar);
        }
    }

    private List<JsonNode?> ReadYaml()
    {
        FindAnchors();
        var documents = new List<JsonNode?>();
        for (var index = 0; index < _events.Count; )
        {
            if (_events[index++] is DocumentStart)
                documents.Add(ReadNode(ref index, 0));
        }

        return documents;
    }

    private void FindAnchors()
    {
        var anchors = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var index = 0; index < _events.Count; index++)
        {
            switch (_events[index])
            {
                case DocumentStart:
                    anchors.Clear();
                    break;
                case NodeEvent { Anchor: { Length: > 0 } anchor }:
                    anchors[anchor] = index;
                    break;
                case AnchorAlias alias:
                    _targets[index] = anchors.TryGetValue(alias.Value, out var target)
                        ? target
                        : throw Error("this alias names no anchor that stands before it in its document", alias);
                    break;
            }
        }
    }

    /// <summary>Reads the node that begins at <paramref name="index"/>, and moves the index past it.</summary>
    private JsonNode? ReadNode(ref int index, int depth)
    {
        if (_targets.TryGetValue(index, out var target))
        {
            index++;
            return ReadNode(ref target, depth);
        }

        var first = _events[index++];
        Spend(first, depth);
        switch (first)
        {
            case Scalar scalar:
                return Resolved(scalar, KubectlYamlScalarConverter.Value);
            case SequenceStart:
                var items = new JsonArray();
                while (_events[index] is not SequenceEnd)
                    items.Add(ReadNode(ref index, depth + 1));
                index++;
                return items;
            case MappingStart:
                var fields = new JsonObject();
                while (_events[index] is not MappingEnd)
                    ReadField(fields, ref index, depth + 1);
                index++;
                return fields;
            default:
                throw Error("a value is missing", first);
        }
    }

    /// <summary>
    /// Reads one key and its value into a mapping. A later key overwrites an earlier one, even if it comes from a <c>&lt;&lt;</c> merge,
    /// contrary to the YAML specification. If one merge lists several mappings, the first mapping wins.
    /// </summary>
    private void ReadField(JsonObject fields, ref int index, int depth)
    {
        var key =
            _events[_targets.GetValueOrDefault(index, index)] as Scalar ?? throw Error("a key must be a single value", _events[index]);
        Spend(key, depth);
        index++;
        var value = ReadNode(ref index, depth);
        if (!KubectlYamlScalarConverter.IsMergeKey(key))
        {
            fields[Resolved(key, KubectlYamlScalarConverter.Key)] = value;
            return;
        }

        foreach (var merged in value is JsonArray list ? list.Reverse() : [value])
        {
            var mapping = merged as JsonObject ?? throw Error("<< needs a mapping or a list of mappings", key);
            var moved = mapping.ToList();
            mapping.Clear();
            foreach (var (name, field) in moved)
                fields[name] = field;
        }
    }

    private void Spend(ParsingEvent node, int depth)
    {
        _budget -= 1 + (node is Scalar scalar ? scalar.Value.Length / CharactersPerNode : 0);
        if (_budget < 0 || depth > MaxDepth)
            throw Error("the document is too large or nested too deeply", node);
    }
}
