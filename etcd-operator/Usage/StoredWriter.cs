using System.Text.Json;
using Cpctl.Etcd.Database;

namespace Cpctl.Etcd.Usage;

/// <summary>
/// The client that last wrote a stored object: the newest field manager, or else an Event's reporting component. Parsed without copying.
/// </summary>
internal readonly ref struct StoredWriter
{
    // Protobuf field numbers in Kubernetes' runtime.Unknown, ObjectMeta, ManagedFieldsEntry and core/v1.Event.
    private const int RawField = 2;
    private const int ManagedFieldsField = 17;
    private const int TimeField = 4;
    private const int SourceField = 5;
    private const int ReporterField = 14;

    /// <summary>The API server's limit for a field manager's name.</summary>
    private const int LongestName = 128;

    private StoredWriter(ReadOnlySpan<byte> name, long time)
    {
        Name = name.IsEmpty ? Unknown : name[..Math.Min(name.Length, LongestName)];
        Time = time;
    }

    public ReadOnlySpan<byte> Name { get; }

    public static ReadOnlySpan<byte> Unknown => "(unknown)"u8;

    /// <summary>When the writer last changed the object, in Unix seconds; 0 if unknown.</summary>
    public long Time { get; }

    public static StoredWriter Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var isEvent = key.IndexOf("/events/"u8) is > 0 and var at && key[..at].LastIndexOf((byte)'/') == 0;
        try
        {
            if (value.StartsWith("k8s\0"u8))
                return OfProtobuf(ProtoReader.Find(value[4..], RawField), isEvent);
            if (value.StartsWith("{"u8))
                return OfJson(value, isEvent);
            return value.StartsWith("k8s:enc:"u8) ? new StoredWriter("(encrypted)"u8, 0) : new StoredWriter([], 0);
        }
        catch (Exception e) when (e is InvalidDataException or JsonException or InvalidOperationException)
        {
            return new StoredWriter([], 0);
        }
    }

    private static StoredWriter OfProtobuf(ReadOnlySpan<byte> message, bool isEvent)
    {
        ReadOnlySpan<byte> name = [];
        var newest = 0L;
        var metadata = new ProtoReader(ProtoReader.Find(message, 1));
        while (metadata.Next())
        {
            if (metadata.Field != ManagedFieldsField)
                continue;

            var time = new ProtoReader(ProtoReader.Find(metadata.Bytes, TimeField));
            var seconds = time.Next() ? (long)time.Number : 0;
            if (seconds >= newest)
            {
                name = ProtoReader.Find(metadata.Bytes, 1);
                newest = seconds;
            }
        }

        if (isEvent && name.IsEmpty)
            name = ProtoReader.Find(message, ReporterField);
        if (isEvent && name.IsEmpty)
            name = ProtoReader.Find(ProtoReader.Find(message, SourceField), 1);
        return new StoredWriter(name, newest);
    }

    private static StoredWriter OfJson(ReadOnlySpan<byte> value, bool isEvent)
    {
        ReadOnlySpan<byte> name = [];
        ReadOnlySpan<byte> manager = [];
        var (newest, seconds) = (0L, 0L);
        var reader = new Utf8JsonReader(value, new JsonReaderOptions { MaxDepth = 20_000 });
        while (reader.Read())
        {
            // The reader descends only into metadata, managedFields and an Event's source, so the depth identifies the object that ends.
            if (reader.TokenType == JsonTokenType.EndObject && reader.CurrentDepth == 1 && !isEvent)
                break;
            if (reader.TokenType == JsonTokenType.EndObject && reader.CurrentDepth == 3)
            {
                if (seconds >= newest)
                {
                    name = manager;
                    newest = seconds;
                }

                manager = [];
                seconds = 0;
            }

            if (reader.TokenType != JsonTokenType.PropertyName || IsEntered(reader.ValueSpan, reader.CurrentDepth, isEvent))
                continue;

            var field = reader.ValueSpan;
            reader.Read();
            if (reader.TokenType != JsonTokenType.String)
                reader.Skip();
            else if (reader.CurrentDepth == 4 && field.SequenceEqual("manager"u8))
                manager = reader.ValueSpan;
            else if (reader.CurrentDepth == 4 && field.SequenceEqual("time"u8) && reader.TryGetDateTimeOffset(out var time))
                seconds = time.ToUnixTimeSeconds();
            else if (isEvent && name.IsEmpty && (field.SequenceEqual("reportingComponent"u8) || field.SequenceEqual("component"u8)))
                name = reader.ValueSpan;
        }

        return new StoredWriter(name, newest);
    }

    private static bool IsEntered(ReadOnlySpan<byte> field, int depth, bool isEvent) =>
        depth == 1
            ? field.SequenceEqual("metadata"u8) || (isEvent && field.SequenceEqual("source"u8))
            : depth == 2 && field.SequenceEqual("managedFields"u8);
}
