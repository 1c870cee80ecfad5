using System.Buffers.Text;
using System.Text;
using System.Text.Json;

namespace Cpctl.Fuzzing;

/// <summary>
/// The values and field names of a JSON document; a text that holds a document of its own, also in base64, is damaged inside.
/// </summary>
internal static class JsonParts
{
    private static readonly byte[][] Nasty = [.. FieldDamage.Nasty.Select(Encoding.UTF8.GetBytes)];

    /// <returns>Null when it is not a JSON object or array.</returns>
    public static IReadOnlyList<FuzzPart>? Of(byte[] whole)
    {
        var parts = new List<FuzzPart>();
        var open = new Stack<(int Start, string? Field)>();
        string? field = null;
        try
        {
            var reader = new Utf8JsonReader(whole);
            while (reader.Read())
            {
                var (start, end) = ((int)reader.TokenStartIndex, (int)reader.BytesConsumed);
                switch (reader.TokenType)
                {
                    case JsonTokenType.PropertyName:
                        field = reader.GetString();
                        parts.Add(new NamePart(start, start + reader.ValueSpan.Length + 2));
                        break;
                    case JsonTokenType.StartObject or JsonTokenType.StartArray:
                        open.Push((start, field));
                        field = null;
                        break;
                    case JsonTokenType.EndObject or JsonTokenType.EndArray:
                        var (begin, name) = open.Pop();
                        if (open.Count > 0)
                            parts.Add(new ValuePart(begin, end, name, null));
                        field = null;
                        break;
                    default:
                        parts.Add(
                            new ValuePart(start, end, field, reader.TokenType == JsonTokenType.String ? Inner(reader.GetString()!) : null)
                        );
                        field = null;
                        break;
                }
            }
        }
        catch (JsonException)
        {
            return null;
        }

        return parts.Count > 1 ? parts : null;
    }

    private static Func<Random, string>? Inner(string text)
    {
        if (text.Length < 8)
            return null;
        if (
            text[0] is '{' or '['
            || text.Contains("-----BEGIN ", StringComparison.Ordinal)
            || text.Contains('\n', StringComparison.Ordinal)
        )
        {
            var seed = FuzzSeed.Of(Encoding.UTF8.GetBytes(text));
            return random => Encoding.UTF8.GetString(seed.Damaged(random));
        }

        if (!Base64.IsValid(text))
            return null;
        var wrapped = FuzzSeed.Of(Convert.FromBase64String(text));
        return random => Convert.ToBase64String(wrapped.Damaged(random));
    }

    /// <summary>A field's name as a part to mutate. Renaming a field is the same as removing it.</summary>
    private sealed record NamePart(int Start, int End) : FuzzPart(Start, End)
    {
        public override byte[] Damaged(Random random, byte[] whole) => random.Next(4) == 0 ? "\"\""u8.ToArray() : "\"x\""u8.ToArray();
    }

    private sealed record ValuePart(int Start, int End, string? Field, Func<Random, string>? Inner) : FuzzPart(Start, End)
    {
        public override byte[] Damaged(Random random, byte[] whole)
        {
            var own = whole[Start..End];
            if (Inner is not null && random.Next(3) > 0)
                return JsonSerializer.SerializeToUtf8Bytes(Inner(random));
            return random.Next(8) switch
            {
                // Once more; in an object under the same name, which JSON allows.
                0 =>
                [
                    .. own,
                    (byte)',',
                    .. Field is null ? [] : JsonSerializer.SerializeToUtf8Bytes(Field),
                    .. Field is null ? [] : ":"u8,
                    .. own,
                ],
                1 => [(byte)'[', .. own, (byte)']'],
                2 => "null"u8.ToArray(),
                _ => Nasty[random.Next(Nasty.Length)],
            };
        }
    }
}
