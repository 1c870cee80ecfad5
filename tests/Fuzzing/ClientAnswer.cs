using System.Text.Json;

namespace Cpctl.Fuzzing;

/// <summary>
/// Tells whether the API client would accept a response. It rejects lists with null items, so later code never sees them.
/// </summary>
internal static class ClientAnswer
{
    /// <exception cref="JsonException">It is no JSON.</exception>
    public static bool Holds(byte[] input)
    {
        using var document = JsonDocument.Parse(input);
        return Holds(document.RootElement);
    }

    private static bool Holds(JsonElement element) =>
        element.ValueKind switch
        {
            JsonValueKind.Array => element.EnumerateArray().All(item => item.ValueKind != JsonValueKind.Null && Holds(item)),
            JsonValueKind.Object => element.EnumerateObject().All(field => Holds(field.Value)),
            _ => true,
        };
}
