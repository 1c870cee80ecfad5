using System.Text.Encodings.Web;
using System.Text.Json;

namespace Cpctl.Etcd.Restoration;

/// <summary>Writes a member as the JSON that etcd keeps in its log, its database and its v2 store.</summary>
internal static class RaftMemberJson
{
    /// <summary>Escapes only what is necessary, as etcd's tools do, so that cpctl's JSON can be compared with theirs.</summary>
    private static readonly JsonWriterOptions AsEtcd = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Serializes the member as etcd's membership.Member.</summary>
    public static byte[] Json(RestoredMember member) =>
        Write(json =>
        {
            json.WriteNumber("id", member.MemberId);
            WriteAddress(json, member);
            json.WriteString("name", member.Name);
        });

    /// <summary>Serializes only the member's peer URL, as etcd's membership.RaftAttributes.</summary>
    public static byte[] AddressJson(RestoredMember member) => Write(json => WriteAddress(json, member));

    public static byte[] Write(Action<Utf8JsonWriter> fields)
    {
        using var output = new MemoryStream();
        using (var json = new Utf8JsonWriter(output, AsEtcd))
        {
            json.WriteStartObject();
            fields(json);
            json.WriteEndObject();
        }

        return output.ToArray();
    }

    private static void WriteAddress(Utf8JsonWriter json, RestoredMember member)
    {
        json.WriteStartArray("peerURLs");
        json.WriteStringValue(member.PeerUrl);
        json.WriteEndArray();
    }
}
