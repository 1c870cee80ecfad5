using System.Text;
using System.Text.Json;
using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Database;

/// <summary>Parses an entry of etcd's bbolt bucket "members", which etcd's membership store writes as JSON.</summary>
internal static class StoredMemberParser
{
    /// <exception cref="InvalidDataException">The entry does not describe a member.</exception>
    public static EtcdMemberListEntry Parse(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        try
        {
            using var document = JsonDocument.Parse(value.ToArray());
            var member = document.RootElement;
            return MemberId.TryParse(Encoding.UTF8.GetString(key), out var id)
                ? new EtcdMemberListEntry(
                    id,
                    member.TryGetProperty("name", out var name) ? name.GetString() ?? "" : "",
                    Texts(member, "peerURLs"),
                    Texts(member, "clientURLs"),
                    member.TryGetProperty("isLearner", out var learner) && learner.GetBoolean()
                )
                : throw new InvalidDataException("its key is no member id");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException($"its value describes no member: {e.Message}", e);
        }
    }

    private static List<string> Texts(JsonElement member, string name) =>
        member.TryGetProperty(name, out var list) && list.ValueKind == JsonValueKind.Array
            ? [.. list.EnumerateArray().Select(text => text.GetString() ?? "")]
            : [];
}
