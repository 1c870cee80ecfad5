using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Converts a YAML node tree to JSON nodes. YamlDotNet's object serializers are not used: they rely on reflection and fail silently under
/// Native AOT.
/// </summary>
internal sealed class YamlReader
{
    // The limit on YAML nodes, which stops aliases from expanding a small text without bound. No cpctl document comes near it.
    private const int MaxNodes = 200_000;
    private const int MaxDepth = 100;

    private readonly Dictionary<string, (TextPosition Key, TextPosition Value)> _positions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _texts = new(StringComparer.Ordinal);
    private int _nodes;

    /// <summary>Reads every non-empty document. Comments before the first "---" and a trailing "---" do not count as documents.</summary>
    /// <param name="text">YAML or JSON.</param>
    /// <exception cref="YamlFormatException">The text is not YAML.</exception>
    public static IReadOnlyList<ParsedYamlDocument> ReadAll(string text)
    {
        var (stream, scanner) = (new YamlStream(), new Scanner(new StringReader(text)));
        try
        {
            stream.Load(new Parser(scanner));
        }
        catch (YamlException ex)
        {
            // For an error about a tab, use the scanner's position: YamlDotNet reports none, or that of the preceding value.
            var mark = ex.Message.Contains(" tab ", StringComparison.Ordinal) ? scanner.CurrentPosition : ex.Start;
            throw new YamlFormatException(ex.InnerException?.Message ?? ex.Message, PositionOf(mark), ex);
        }
        catch (Exception ex)
            when (ex
                    is InvalidOperationException
                        or ArgumentException
                        or InvalidCastException
                        or NullReferenceException
                        or IndexOutOfRangeException
            )
        {
            // These exceptions come from bugs in YamlDotNet, which only invalid YAML triggers.
            throw new YamlFormatException(
                "it can't be read: a quote, a bracket or a mark in it is out of place",
                new TextPosition(1, 1),
                ex
            );
        }

        return
        [
            .. stream.Documents.Where(document => !IsEmpty(document.RootNode)).Select(document => new YamlReader().Read(document.RootNode)),
        ];
    }

    private static bool IsEmpty(YamlNode root) => root is YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" };

    private static TextPosition PositionOf(Mark mark) => new((int)Math.Max(1, mark.Line), (int)Math.Max(1, mark.Column));

    private ParsedYamlDocument Read(YamlNode root) => new(Convert(root, FieldPath.Root, 0), _positions, _texts, PositionOf(root.Start));

    private JsonNode? Convert(YamlNode node, FieldPath path, int depth)
    {
        if (++_nodes > MaxNodes || depth > MaxDepth)
            throw new YamlFormatException("the document is too large or nested too deeply", PositionOf(node.Start));

        return node switch
        {
            YamlMappingNode mapping => ConvertMapping(mapping, path, depth),
            YamlSequenceNode sequence => ConvertSequence(sequence, path, depth),
            YamlScalarNode scalar => ConvertScalar(scalar, path),
            _ => throw new YamlFormatException($"unexpected {node.NodeType}", PositionOf(node.Start)),
        };
    }

    private JsonNode? ConvertScalar(YamlScalarNode scalar, FieldPath path)
    {
        _texts[path.ToString()] = scalar.Value ?? "";
        return YamlScalarConverter.ToJson(scalar, PositionOf(scalar.Start));
    }

    private JsonObject ConvertMapping(YamlMappingNode mapping, FieldPath path, int depth)
    {
        var result = new JsonObject();
        foreach (var (key, value) in mapping.Children)
        {
            if (key is not YamlScalarNode { Value: { } name })
                throw new YamlFormatException("a field name must be plain text", PositionOf(key.Start));

            var field = path.Field(name);
            _positions[field.ToString()] = (PositionOf(key.Start), PositionOf(value.Start));
            result[name] = Convert(value, field, depth + 1);
        }

        return result;
    }

    private JsonArray ConvertSequence(YamlSequenceNode sequence, FieldPath path, int depth)
    {
        var result = new JsonArray();
        foreach (var child in sequence.Children)
        {
            var item = path.Item(result.Count);
            _positions[item.ToString()] = (PositionOf(child.Start), PositionOf(child.Start));
            result.Add(Convert(child, item, depth + 1));
        }

        return result;
    }
}
