using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.PointsInTime;

/// <summary>The metadata needed to track an object's deletion, read from its value in etcd without an API server.</summary>
/// <param name="DeletedAt">The deletionTimestamp.</param>
/// <param name="Owners">The uids of the object's owners.</param>
internal sealed record ObjectDeletionMetadata(string Uid, DateTimeOffset? DeletedAt, IReadOnlyList<string> Owners)
{
    // The field numbers are those of runtime.Unknown, ObjectMeta, Time and OwnerReference in k8s.io/apimachinery.
    private const int RawField = 2;
    private const int MetadataField = 1;
    private const int UidField = 5;
    private const int DeletionField = 9;
    private const int OwnerField = 13;
    private const int OwnerUidField = 4;

    /// <returns>Null if the value is encrypted, or is no object.</returns>
    public static ObjectDeletionMetadata? Of(ReadOnlySpan<byte> value)
    {
        try
        {
            if (value.StartsWith("k8s\0"u8))
                return OfProtobuf(ProtoReader.Find(ProtoReader.Find(value[4..], RawField), MetadataField));
            return JsonField(value, "metadata") is not { } metadata
                ? null
                : new(
                    (string?)metadata["uid"] ?? "",
                    (DateTimeOffset?)metadata["deletionTimestamp"],
                    [.. (metadata["ownerReferences"] as JsonArray ?? []).Select(owner => (string?)owner?["uid"] ?? "")]
                );
        }
        catch (Exception e) when (e is InvalidDataException or InvalidOperationException or FormatException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Parses one top-level field of a JSON object, and nothing after it. Returns null if there is no such field.</summary>
    public static JsonObject? JsonField(ReadOnlySpan<byte> value, string name)
    {
        var reader = new Utf8JsonReader(value, new JsonReaderOptions { MaxDepth = 20_000 });
        try
        {
            while (value.StartsWith("{"u8) && reader.Read())
            {
                if (reader.CurrentDepth == 1 && reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(name))
                    return reader.Read() ? JsonNode.Parse(ref reader) as JsonObject : null;
            }

            return null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static ObjectDeletionMetadata OfProtobuf(ReadOnlySpan<byte> metadata)
    {
        var (owners, deletedAt) = (new List<string>(), (DateTimeOffset?)null);
        var fields = new ProtoReader(metadata);
        while (fields.Next())
        {
            var time = new ProtoReader(fields.Bytes);
            if (fields.Field == OwnerField)
                owners.Add(Encoding.UTF8.GetString(ProtoReader.Find(fields.Bytes, OwnerUidField)));
            else if (fields.Field == DeletionField && time.Next())
                deletedAt = DateTimeOffset.FromUnixTimeSeconds((long)time.Number);
        }

        return new(Encoding.UTF8.GetString(ProtoReader.Find(metadata, UidField)), deletedAt, owners);
    }
}
