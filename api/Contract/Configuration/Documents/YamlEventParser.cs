using SharpYaml;
using SharpYaml.Events;
using Modern = YamlDotNet.Core;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Parses YAML into parser events, accepting the same syntax as kubectl. It uses SharpYaml, which descends from libyaml like kubectl's
/// parser. YamlDotNet rejects some of that syntax, such as a quoted string that continues without indentation.
/// </summary>
internal static class YamlEventParser
{
    /// <exception cref="YamlFormatException">The text is not YAML.</exception>
    public static List<ParsingEvent> Of(string text)
    {
        var events = new List<ParsingEvent>();
        try
        {
            // Insert a space between "---" and a comment. kubectl accepts "---#", because it splits documents before parsing them.
            var parser = Parser.CreateParser(new StringReader(text.Replace("\n---#", "\n--- #", StringComparison.Ordinal)));
            while (parser.MoveNext())
                events.Add(parser.Current!);
            return events;
        }
        catch (YamlException e)
        {
            // Strip the position from the start of the parser's message, because the parser counts lines and columns from zero.
            return TryVersion12(text) ?? throw new YamlFormatException(e.Message.Split("): ", 2)[^1], PositionOf(e.End), e);
        }
        catch (Exception e) when (IsParserFault(e))
        {
            var position = events is [.., var last] ? PositionOf(last.End) : new TextPosition(1, 1);
            return TryVersion12(text) ?? throw new YamlFormatException("a quote, a bracket or a mark near here is not valid", position, e);
        }
    }

    public static TextPosition PositionOf(Mark mark) => new(mark.Line + 1, mark.Column + 1);

    /// <summary>
    /// Falls back to parsing as YAML 1.2. Manifests stored in a cluster may use syntax that only 1.2 allows, such as [http://h/?i].
    /// </summary>
    /// <returns>Null when the text is not valid YAML 1.2 either.</returns>
    private static List<ParsingEvent>? TryVersion12(string text)
    {
        var events = new List<ParsingEvent>();
        try
        {
            for (var parser = new Modern.Parser(new StringReader(text)); parser.MoveNext(); )
                events.Add(Translate(parser.Current!));
            return events;
        }
        catch (Exception e) when (e is Modern.YamlException or YamlException || IsParserFault(e))
        {
            return null;
        }
    }

    private static ParsingEvent Translate(Modern.Events.ParsingEvent modern)
    {
        var at = new Mark(0, (int)modern.Start.Line - 1, (int)modern.Start.Column - 1);
        var anchor = modern is Modern.Events.NodeEvent { Anchor.IsEmpty: false } node ? node.Anchor.Value : null;
        return modern switch
        {
            Modern.Events.Scalar scalar => new Scalar(
                Legal(anchor),
                scalar.Tag.IsEmpty ? null : scalar.Tag.Value,
                scalar.Value,
                scalar.Style == Modern.ScalarStyle.Plain ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted,
                isPlainImplicit: true,
                isQuotedImplicit: true,
                at,
                at
            ),
            Modern.Events.AnchorAlias alias => new AnchorAlias(Legal(alias.Value.Value)!, at, at),
            Modern.Events.SequenceStart => new SequenceStart(Legal(anchor), null, isImplicit: true, YamlStyle.Any, at, at),
            Modern.Events.MappingStart => new MappingStart(Legal(anchor), null, isImplicit: true, YamlStyle.Any, at, at),
            Modern.Events.SequenceEnd => new SequenceEnd(at, at),
            Modern.Events.MappingEnd => new MappingEnd(at, at),
            Modern.Events.DocumentStart => new DocumentStart(at, at),
            _ => new DocumentEnd(isImplicit: true, at, at),
        };

        // Hex-encode anchor names, because SharpYaml allows only letters and digits in them.
        static string? Legal(string? name) => name is null ? null : Convert.ToHexString(System.Text.Encoding.UTF8.GetBytes(name));
    }

    /// <summary>Whether the exception comes from a bug in a YAML library. Only invalid YAML triggers these bugs.</summary>
    private static bool IsParserFault(Exception e) =>
        e
            is InvalidOperationException
                or ArgumentException
                or FormatException
                or OverflowException
                or InvalidCastException
                or NullReferenceException
                or IndexOutOfRangeException;
}
