using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>The value type of a field in <see cref="ComponentFieldTable"/>.</summary>
internal sealed class ConfigFieldValueType
{
    /// <summary>Matches the durations that Go's time.ParseDuration accepts.</summary>
    internal const string DurationPattern = @"^[-+]?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|ms|s|m|h))+)$";
    internal const string QuantityPattern = $@"^[-+]?{Number}{Unit}$";
    internal const string ThresholdPattern = $"^{Number}({Unit}|%)$";

    private const string Number = @"([0-9]+(\.[0-9]*)?|\.[0-9]+)";
    private const string Unit = "([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]+)?";

    private const string List = "[]";
    private const string Map = "{}";

    private ConfigFieldValueType(JsonObject schema) => Schema = new(schema);

    /// <summary>
    /// The schema that validates the field's value. It does not cover the contents of a list, map or object, which are checked separately.
    /// </summary>
    public SchemaNode Schema { get; }

    /// <summary>The value type of a list's or map's items; null if the field is neither a list nor a map.</summary>
    public ConfigFieldValueType? Items { get; private init; }

    /// <summary>The name of an object field's type; null if the field is not an object.</summary>
    public string? Type { get; private init; }

    /// <summary>
    /// The name of a sibling field that selects this object's type, as a plugin's name selects the type of its arguments. The sibling's
    /// value is the prefix of the type's name. Null if the type is fixed.
    /// </summary>
    public string? NamedBy { get; private init; }

    public bool IsAny { get; private init; }

    /// <summary>Whether the field accepts a number as well as a string.</summary>
    public bool TakesNumbers { get; private init; }

    public static ConfigFieldValueType Parse(string text) =>
        text switch
        {
            "string" => new(Typed("string")),
            "bool" => new(Typed("boolean")),
            "int" => new(new JsonObject { ["type"] = "integer", ["format"] = "int32" }),
            "int64" => new(Typed("integer")),
            "number" => new(Typed("number")),
            "duration" => new(Text(DurationPattern)),
            "quantity" => new(Text(QuantityPattern)) { TakesNumbers = true },
            "quantityText" => new(Text(QuantityPattern)),
            "threshold" => new(Text(ThresholdPattern)),
            "any" => new([]) { IsAny = true },
            ['=', .. var values] => new(OneOf(values.Split('|'))),
            ['<', .. var named] => new(Object()) { NamedBy = named.Split('>')[0], Type = named.Split('>')[1] },
            _ when text.StartsWith(List, StringComparison.Ordinal) => new(Typed("array")) { Items = Parse(text[List.Length..]) },
            _ when text.StartsWith(Map, StringComparison.Ordinal) => new(Object()) { Items = Parse(text[Map.Length..]) },
            _ => new(Object()) { Type = text },
        };

    private static JsonObject Typed(string type) => new() { ["type"] = type };

    private static JsonObject Text(string pattern) => new() { ["type"] = "string", ["pattern"] = pattern };

    private static JsonObject OneOf(string[] values) =>
        new() { ["type"] = "string", ["enum"] = new JsonArray([.. values.Select(value => (JsonNode)value)]) };

    private static JsonObject Object() => new() { ["type"] = "object", ["x-kubernetes-preserve-unknown-fields"] = true };
}
