using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>
/// Reads single fields of an object stored in etcd, without knowing its full schema. The value is either protobuf (a runtime.Unknown after
/// "k8s" and a zero byte) or JSON (custom resources, and servers configured to store JSON).
/// </summary>
internal static class StoredObjectReader
{
    private const int Raw = 2;
    private const int MapKey = 1;
    private const int MapValue = 2;

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    /// <summary>Whether the value is an unencrypted object. JSON is read to its end, because garbage often starts with a brace.</summary>
    public static bool IsPlain(ReadOnlySpan<byte> value) => value.StartsWith(Magic) || IsJsonObject(value);

    /// <returns>The string field; null if it is absent.</returns>
    /// <exception cref="InvalidDataException">The value is neither protobuf nor JSON.</exception>
    public static string? Text(ReadOnlySpan<byte> value, IReadOnlyList<ObjectField> path)
    {
        if (!value.StartsWith(Magic))
            return Json(value, path) is JsonValue text && text.TryGetValue<string>(out var read) ? read : null;
        var found = Message(value, path);
        return found.IsEmpty ? null : Encoding.UTF8.GetString(found);
    }

    /// <returns>The string map; empty if it is absent.</returns>
    /// <exception cref="InvalidDataException">The value is neither protobuf nor JSON.</exception>
    public static IReadOnlyDictionary<string, string> Map(ReadOnlySpan<byte> value, IReadOnlyList<ObjectField> path)
    {
        var map = new Dictionary<string, string>(StringComparer.Ordinal);
        if (!value.StartsWith(Magic))
        {
            foreach (var (name, text) in Json(value, path) as JsonObject ?? [])
            {
                if (text?.GetValueKind() == JsonValueKind.String)
                    map[name] = (string)text!;
            }

            return map;
        }

        foreach (var (name, bytes) in Entries(value, path))
            map[name] = Encoding.UTF8.GetString(bytes);
        return map;
    }

    /// <returns>What a Secret holds, by key.</returns>
    /// <exception cref="InvalidDataException">The value is neither protobuf nor JSON.</exception>
    public static IReadOnlyDictionary<string, byte[]> SecretData(ReadOnlySpan<byte> value)
    {
        if (value.StartsWith(Magic))
            return Entries(value, ObjectFields.SecretData);
        try
        {
            return JsonSerializer.Deserialize(value, ApiJson.Default.Secret)?.Data ?? new Dictionary<string, byte[]>();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("it is neither protobuf nor JSON", e);
        }
    }

    private static bool IsJsonObject(ReadOnlySpan<byte> value)
    {
        var reader = new Utf8JsonReader(value, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return value.StartsWith("{"u8) && reader.Read() && reader.TrySkip() && !reader.Read();
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static Dictionary<string, byte[]> Entries(ReadOnlySpan<byte> value, IReadOnlyList<ObjectField> path)
    {
        var map = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        var entries = new ProtoReader(Message(value, [.. path.Take(path.Count - 1)]));
        while (entries.Next())
        {
            if (entries.Field == path[^1].Number)
                map[Encoding.UTF8.GetString(Find(entries.Bytes, MapKey))] = Find(entries.Bytes, MapValue).ToArray();
        }

        return map;
    }

    private static ReadOnlySpan<byte> Message(ReadOnlySpan<byte> value, IReadOnlyList<ObjectField> path)
    {
        var message = Find(value[Magic.Length..], Raw);
        foreach (var field in path)
            message = Find(message, field.Number);
        return message;
    }

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> message, int field)
    {
        ReadOnlySpan<byte> found = [];
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == field)
                found = fields.Bytes;
        }

        return found;
    }

    private static JsonNode? Json(ReadOnlySpan<byte> value, IReadOnlyList<ObjectField> path)
    {
        try
        {
            var node = StrictJson.Parse(value);
            foreach (var field in path)
                node = (node as JsonObject)?[field.Name];
            return node;
        }
        catch (Exception e) when (e is JsonException or ArgumentException)
        {
            throw new InvalidDataException("it is neither protobuf nor JSON", e);
        }
    }
}
