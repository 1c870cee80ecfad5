using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using SharpYaml;
using SharpYaml.Events;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Converts YAML scalars as kubectl does: sigs.k8s.io/yaml follows YAML 1.1 and reads numbers like Go.</summary>
internal static partial class KubectlYamlScalarConverter
{
    private const string Standard = "tag:yaml.org,2002:";

    /// <exception cref="FormatException">The value does not fit its tag.</exception>
    public static JsonValue? Value(Scalar scalar) =>
        Resolve(scalar) switch
        {
            string text => JsonValue.Create(text),
            bool flag => JsonValue.Create(flag),
            { } number => Number(number),
            null => null,
        };

    /// <summary>Converts a mapping key to a string as kubectl does: <c>on</c> becomes "true", and <c>0x10</c> becomes "16".</summary>
    /// <exception cref="FormatException">The key does not fit its tag.</exception>
    public static string Key(Scalar scalar) =>
        Resolve(scalar) switch
        {
            string text => text,
            bool flag => flag ? "true" : "false",
            long whole => whole.ToString(CultureInfo.InvariantCulture),
            double real => FloatKey((float)real),
            _ => scalar.Value,
        };

    public static bool IsMergeKey(Scalar scalar) =>
        scalar.Value == "<<" && (string.IsNullOrEmpty(scalar.Tag) ? scalar.Style == ScalarStyle.Plain : scalar.Tag == $"{Standard}merge");

    /// <summary>Converts a JSON number. kubectl sends 1.0 and 1e3 as integers, which integer fields require.</summary>
    public static JsonValue Value(JsonElement number) =>
        Number(ParseNumber(number.GetRawText()) ?? throw new JsonException("a number in it is too large"));

    private static object? Resolve(Scalar scalar)
    {
        if (string.IsNullOrEmpty(scalar.Tag))
            return scalar.Style == ScalarStyle.Plain ? Resolve(scalar.Value) : scalar.Value;

        var type = scalar.Tag.StartsWith(Standard, StringComparison.Ordinal) ? scalar.Tag[Standard.Length..] : "";
        return (type, Resolve(scalar.Value)) switch
        {
            ("binary", _) => Encoding.UTF8.GetString(Convert.FromBase64String(scalar.Value)),
            ("null", null) => null,
            ("bool", bool flag) => flag,
            ("int", long whole) => whole,
            ("float", long whole) => (double)whole,
            ("float", double real) => real,
            ("null" or "bool" or "int" or "float", _) => throw new FormatException($"the value does not fit its tag !!{type}"),
            _ => scalar.Value,
        };
    }

    private static object? Resolve(string text) =>
        text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => null,
            "y" or "Y" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" or "true" or "True" or "TRUE" => true,
            "n" or "N" or "no" or "No" or "NO" or "off" or "Off" or "OFF" or "false" or "False" or "FALSE" => false,
            ['+' or '-' or (>= '0' and <= '9'), ..] or ['.', >= '0' and <= '9', ..] => ParseNumber(text) ?? text,
            _ => text,
        };

    /// <returns>A long, a double, or null when the text is not a number.</returns>
    private static object? ParseNumber(string text)
    {
        var plain = text.Replace("_", "", StringComparison.Ordinal);
        if (Integer().Match(plain) is { Success: true } match)
        {
            var radix = match.Groups["radix"].Value.ToUpperInvariant() switch
            {
                "0X" => 16,
                "0O" or "0" => 8,
                "0B" => 2,
                _ => 10,
            };
            int[] digits = [.. match.Groups["digits"].Value.Select(digit => Convert.ToInt32($"{digit}", 16))];
            var value = digits.Aggregate(BigInteger.Zero, (sum, digit) => (sum * radix) + digit) * (plain[0] == '-' ? -1 : 1);
            if (digits.Max() < radix && value >= long.MinValue && value <= ulong.MaxValue)
                return value <= long.MaxValue ? (object)(long)value : (double)(ulong)value;
        }

        return Float().IsMatch(plain) && double.Parse(plain, CultureInfo.InvariantCulture) is var real && double.IsFinite(real)
            ? real
            : null;
    }

    // Go through JSON text: a parsed JsonValue can be read as int, long or double, but one created from a long only as a long.
    private static JsonValue Number(object number) =>
        StrictJson
            .Parse(
                Convert.ToString(
                    number is double real && double.IsInteger(real) && Math.Abs(real) < long.MaxValue ? (long)real : number,
                    CultureInfo.InvariantCulture
                )!
            )!
            .AsValue();

    /// <summary>
    /// Formats a floating-point key like Go's %g: with the fewest digits, and in exponent notation if it is below 0.0001 or at least 1e6.
    /// </summary>
    private static string FloatKey(float value)
    {
        var shortest = double.Parse(value.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        var format = Math.Abs(shortest) is 0 or (>= 1e-4 and < 1e6) ? "0.############" : "0.########e+00";
        return shortest.ToString(format, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(
        @"^[-+]?(?<radix>0[xXoObB]?)?(?<digits>[0-9a-fA-F]{1,64})\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Integer();

    [GeneratedRegex(
        @"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Float();
}
