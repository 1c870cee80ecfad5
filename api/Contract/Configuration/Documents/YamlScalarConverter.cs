using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Converts unquoted YAML scalars by YAML 1.2's core schema, which matches kubectl for the values cpctl uses.</summary>
internal static partial class YamlScalarConverter
{
    /// <param name="position">The scalar's position, for error messages.</param>
    public static JsonNode? ToJson(YamlScalarNode scalar, TextPosition position)
    {
        var text = scalar.Value ?? "";
        var tag = scalar.Tag.IsEmpty || scalar.Tag.IsNonSpecific ? "" : scalar.Tag.Value;
        if (tag == "tag:yaml.org,2002:str" || (tag.Length == 0 && scalar.Style != ScalarStyle.Plain))
            return JsonValue.Create(text);

        if (tag.Length > 0)
            throw new YamlFormatException($"the tag {tag} is not supported; write the value without it", position);

        return Resolve(text);
    }

    /// <summary>
    /// Whether a string must be quoted because cpctl or a YAML 1.1 reader would otherwise read it as another type, such as a number.
    /// </summary>
    public static bool NeedsQuotes(string text) =>
        text.Length == 0 || Resolve(text) is not { } value || !value.TryGetValue(out string? _) || Yaml11Value().IsMatch(text);

    /// <summary>Whether a string can be written unquoted without any of its characters acting as YAML syntax.</summary>
    public static bool IsSafeWithoutQuotes(string text) => Safe().IsMatch(text);

    private static JsonValue? Resolve(string text)
    {
        switch (text)
        {
            case "" or "~" or "null" or "Null" or "NULL":
                return null;
            case "true" or "True" or "TRUE":
                return JsonValue.Create(true);
            case "false" or "False" or "FALSE":
                return JsonValue.Create(false);
        }

        if (Integer().IsMatch(text))
            return Number(text.TrimStart('+'));

        if (
            Hexadecimal().IsMatch(text)
            && long.TryParse(text.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hex)
        )
        {
            return Number(hex.ToString(CultureInfo.InvariantCulture));
        }

        if (Float().IsMatch(text) && double.Parse(text, CultureInfo.InvariantCulture) is var real && double.IsFinite(real))
            return Number(real.ToString("R", CultureInfo.InvariantCulture));

        return JsonValue.Create(text);
    }

    // Go through JSON text: a parsed JsonValue can be read as int, long or double, but one created from a long only as a long.
    private static JsonValue Number(string json) => StrictJson.Parse(json)!.AsValue();

    [GeneratedRegex(@"^[-+]?(0|[1-9][0-9]*)\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Integer();

    [GeneratedRegex(@"^0x[0-9a-fA-F]+\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Hexadecimal();

    [GeneratedRegex(
        @"^[-+]?(\.[0-9]+|(0|[1-9][0-9]*)(\.[0-9]*)?)([eE][-+]?[0-9]+)?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Float();

    // Matches text that needs no quotes. A dash, colon or # is YAML syntax (list item, key, comment) only next to a space.
    [GeneratedRegex(
        @"^(?!---|\.\.\.)(-(?=[-A-Za-z0-9_./])|[A-Za-z0-9_./$(])([-A-Za-z0-9_./$(),;=+%@~^<>{}\[\]*&!|'""]|:(?=[^ ])| (?=[-A-Za-z0-9_./$(]))*\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Safe();

    // Matches YAML 1.1's booleans, octals, sexagesimals, dates, infinities and merge key, because kubectl and many tools use YAML 1.1.
    [GeneratedRegex(
        @"^(y|Y|yes|Yes|YES|n|N|no|No|NO|on|On|ON|off|Off|OFF|<<|=|[-+]?0[0-9_xob][0-9a-fA-F_]*|[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}.*|[-+]?\.(inf|Inf|INF|nan|NaN|NAN)|[-+]?[0-9][0-9_.]*)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Yaml11Value();
}
