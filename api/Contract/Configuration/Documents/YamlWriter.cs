using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Writes JSON nodes as block-style YAML and preserves the key order. Strings that look like another type are quoted.</summary>
internal static class YamlWriter
{
    public static string Write(JsonNode? root)
    {
        var text = new StringWriter { NewLine = "\n" };
        var emitter = new Emitter(
            text,
            new EmitterSettings(bestIndent: 2, bestWidth: int.MaxValue, isCanonical: false, maxSimpleKeyLength: 1024, newLine: "\n")
        );
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart(null, null, isImplicit: true));
        Emit(emitter, root);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static void Emit(Emitter emitter, JsonNode? node)
    {
        switch (node)
        {
            case JsonObject obj:
                emitter.Emit(
                    new MappingStart(AnchorName.Empty, TagName.Empty, true, obj.Count == 0 ? MappingStyle.Flow : MappingStyle.Block)
                );
                foreach (var (name, value) in obj)
                {
                    emitter.Emit(Text(name, isKey: true));
                    Emit(emitter, value);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray array:
                emitter.Emit(
                    new SequenceStart(AnchorName.Empty, TagName.Empty, true, array.Count == 0 ? SequenceStyle.Flow : SequenceStyle.Block)
                );
                foreach (var item in array)
                    Emit(emitter, item);

                emitter.Emit(new SequenceEnd());
                break;
            case JsonValue value when value.GetValueKind() == JsonValueKind.String:
                emitter.Emit(Text(value.GetValue<string>(), isKey: false));
                break;
            default:
                emitter.Emit(new Scalar(AnchorName.Empty, TagName.Empty, node?.ToJsonString() ?? "null", ScalarStyle.Plain, true, false));
                break;
        }
    }

    // Choose between plain and quoted style here, because the YAML emitter chooses wrongly for some strings with asterisks. Only
    // unambiguous strings stay plain.
    private static Scalar Text(string text, bool isKey)
    {
        var style =
            YamlScalarConverter.NeedsQuotes(text) ? ScalarStyle.DoubleQuoted
            : !isKey && FitsLiteral(text) ? ScalarStyle.Literal
            : text.Any(MustEscape) || HasInvisibleCharacter(text) ? ScalarStyle.DoubleQuoted
            : YamlScalarConverter.IsSafeWithoutQuotes(text) ? ScalarStyle.Plain
            : ScalarStyle.SingleQuoted;
        return new Scalar(
            AnchorName.Empty,
            TagName.Empty,
            text,
            style,
            isPlainImplicit: style == ScalarStyle.Plain,
            isQuotedImplicit: true
        );
    }

    // Whether text can be a YAML literal block, which can't contain escapes and is ambiguous if it starts with a blank.
    private static bool FitsLiteral(string text) =>
        text.Contains('\n', StringComparison.Ordinal)
        && !char.IsWhiteSpace(text[0])
        && !text.Any(c => MustEscape(c) && c != '\n')
        && !HasInvisibleCharacter(text)
        && !text.Contains(" \n", StringComparison.Ordinal)
        && !text.EndsWith(' ');

    private static bool MustEscape(char c) => char.IsControl(c) || char.IsSurrogate(c);

    // Whether the text has invisible characters, which need double quotes: YAML 1.1 treats Unicode line separators as line breaks, byte
    // order marks get dropped, and a character that is escaped for the terminal must still parse back to itself.
    private static bool HasInvisibleCharacter(string text) => EscapedText.TryFindHidden(text, out _, out _);
}
