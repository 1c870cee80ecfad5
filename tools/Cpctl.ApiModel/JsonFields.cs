using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Cpctl.ApiModel;

/// <summary>What patches and schemas do to an object's fields. All methods change their first argument.</summary>
public static class JsonFields
{
    private static readonly ConcurrentDictionary<string, Regex> Patterns = new(StringComparer.Ordinal);

    /// <summary>Applies a JSON merge patch.</summary>
    public static JsonObject Merge(JsonObject target, JsonObject patch)
    {
        foreach (var (name, value) in patch)
        {
            if (value is null)
                target.Remove(name);
            else if (value is JsonObject inner && target[name] is JsonObject existing)
                Merge(existing, inner);
            else
                target[name] = value is JsonObject added ? Merge([], added) : value.DeepClone();
        }

        return target;
    }

    /// <summary>
    /// Applies a manifest on the server's side: a field that its manager applied last time and omits now is removed, unless another manager
    /// applied it too. Lists are atomic, only applies own fields, and every apply is forced.
    /// </summary>
    public static JsonObject Apply(JsonObject target, JsonObject manifest, string manager)
    {
        var entries = (target["metadata"]?["managedFields"]?.AsArray() ?? []).Select(entry => entry!.DeepClone()).ToList();
        var own = entries.Find(entry => (string?)entry["manager"] == manager);
        if (own is null)
        {
            entries.Add(
                own = new JsonObject
                {
                    ["manager"] = manager,
                    ["operation"] = "Apply",
                    ["fieldsType"] = "FieldsV1",
                }
            );
        }

        var former = own["fieldsV1"];
        (own["apiVersion"], own["fieldsV1"]) = ((string?)manifest["apiVersion"], Owned(manifest));
        own["fieldsV1"]!["f:metadata"]!.AsObject().Remove("f:resourceVersion");
        Release(target, former as JsonObject ?? [], [.. entries.Select(entry => entry["fieldsV1"])]);
        Merge(target, manifest)["metadata"]!["managedFields"] = new JsonArray([.. entries]);
        return target;
    }

    /// <summary>Takes the fields that a write changes from every manager but the one that applies it.</summary>
    public static void Disown(JsonObject item, JsonObject? before, string? applier)
    {
        foreach (var entry in (item["metadata"]!["managedFields"]?.AsArray() ?? []).Where(entry => (string?)entry!["manager"] != applier))
            Drop(entry!["fieldsV1"] as JsonObject ?? [], before, item);

        static void Drop(JsonObject owned, JsonObject? old, JsonObject? now)
        {
            foreach (var (entry, below) in owned.ToList())
            {
                var name = entry[2..];
                if (below is JsonObject { Count: > 0 } inner)
                    Drop(inner, old?[name] as JsonObject, now?[name] as JsonObject);
                else if (!JsonNode.DeepEquals(old?[name], now?[name]))
                    owned.Remove(entry);
            }
        }
    }

    /// <summary>Prunes and defaults by a CRD's schema, and checks types, patterns, required fields, enums and maximum sizes.</summary>
    /// <returns>The first invalid field, as ".spec.name: why"; null if there is none.</returns>
    public static string? Conform(JsonNode? node, JsonNode? schema)
    {
        if (node is null || schema is null)
            return null;

        var type = node.GetValueKind() switch
        {
            JsonValueKind.Object => "object",
            JsonValueKind.Array => "array",
            JsonValueKind.String => "string",
            JsonValueKind.Number => "integer",
            _ => "boolean",
        };
        if ((string?)schema["type"] is { } wanted and not "number" && wanted != type)
            return $": Invalid value: \"{type}\": must be of type {wanted}";
        if ((string?)schema["pattern"] is { } pattern && !Compiled(pattern).IsMatch(node.ToString()))
            return $": Invalid value: {node.ToJsonString()}: should match '{pattern}'";
        if (node is JsonObject fields)
            return ConformFields(fields, schema);

        if (node is JsonArray items)
        {
            return items.Count > (int?)schema["maxItems"]
                ? $": Too many: {items.Count}: must have at most {schema["maxItems"]} items"
                : items.Select(item => Conform(item, schema["items"])).FirstOrDefault(fault => fault is not null);
        }

        if (schema["enum"] is JsonArray allowed && !allowed.Any(one => JsonNode.DeepEquals(one, node)))
            return $": Unsupported value: {node.ToJsonString()}";
        return (int?)schema["maxLength"] is { } most && node.ToString().Length > most ? $": Too long: at most {most} bytes" : null;
    }

    private static string? ConformFields(JsonObject fields, JsonNode schema)
    {
        var (properties, others) = (schema["properties"] as JsonObject, schema["additionalProperties"] as JsonObject);
        if (properties is null && others is null)
            return null;

        var keepsUnknown = others is not null || schema["x-kubernetes-preserve-unknown-fields"] is not null;
        foreach (var (name, _) in fields.Where(one => one.Value is null || !(keepsUnknown || properties!.ContainsKey(one.Key))).ToList())
            fields.Remove(name);

        foreach (var (name, property) in properties ?? [])
        {
            if (property?["default"] is { } value && !fields.ContainsKey(name))
                fields[name] = value.DeepClone();
        }

        foreach (var (name, value) in fields)
        {
            if (Conform(value, properties?[name] ?? others) is { } fault)
                return $".{name}{fault}";
        }

        var missing = schema["required"]?.AsArray().FirstOrDefault(name => !fields.ContainsKey((string)name!));
        return missing is null ? null : $".{missing}: Required value";
    }

    private static Regex Compiled(string pattern) =>
        Patterns.GetOrAdd(pattern, text => new(text, RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout));

    private static JsonObject Owned(JsonNode? node) =>
        new((node as JsonObject ?? []).Select(one => KeyValuePair.Create($"f:{one.Key}", (JsonNode?)Owned(one.Value))));

    private static void Release(JsonObject target, JsonObject former, List<JsonNode?> owners)
    {
        foreach (var (entry, below) in former)
        {
            var name = entry[2..];
            if (target[name] is JsonObject inner)
                Release(inner, below!.AsObject(), owners.ConvertAll(owner => owner?[entry]));
            if (target[name] is not JsonObject { Count: > 0 } && owners.TrueForAll(owner => owner?[entry] is null))
                target.Remove(name);
        }
    }
}
