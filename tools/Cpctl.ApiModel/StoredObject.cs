using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.ApiModel;

/// <summary>A value of etcd, parsed once for all API servers, and serialized once for all their clients.</summary>
public sealed class StoredObject
{
    private (string? ApiVersion, byte[] Json) _served = (null, []);
    private ResourceKind? _defined;

    public StoredObject(byte[] value, long revision)
    {
        var start = Array.IndexOf(value, (byte)'{');
        Seal = Encoding.ASCII.GetString(value, 0, start);
        Item = StrictJson.ParseObject(value.AsSpan(start));
        if (revision > 0)
            Item["metadata"]!["resourceVersion"] = $"{revision}";
    }

    /// <summary>What precedes the JSON in place of a cipher: see <see cref="EncryptionProviders"/>. Empty for a plain value.</summary>
    public string Seal { get; }

    /// <summary>The object with its resourceVersion. It is shared, so nobody may change it.</summary>
    public JsonObject Item { get; }

    /// <summary>The resource that this object defines, if it is a CRD.</summary>
    public ResourceKind Defined => _defined ??= ResourceKind.OfDefinition(Item);

    public static StoredObject Of(StoredValue value) => (StoredObject)(value.Parsed ??= new StoredObject(value.Value, value.ModRevision));

    /// <summary>Returns the object in a served version. All versions of a resource have the same fields.</summary>
    public byte[] Json(string apiVersion, bool isMetadataOnly = false)
    {
        if (_served.ApiVersion == apiVersion && !isMetadataOnly)
            return _served.Json;

        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new() { MaxDepth = int.MaxValue }))
        {
            writer.WriteStartObject();
            writer.WriteString("apiVersion", isMetadataOnly ? "meta.k8s.io/v1" : apiVersion);
            writer.WriteString("kind", isMetadataOnly ? "PartialObjectMetadata" : (string?)Item["kind"]);
            foreach (var (name, value) in Item)
            {
                if (value is null || name is "apiVersion" or "kind" || (isMetadataOnly && name != "metadata"))
                    continue;

                writer.WritePropertyName(name);
                value.WriteTo(writer);
            }

            writer.WriteEndObject();
        }

        var json = buffer.WrittenSpan.ToArray();
        _served = isMetadataOnly ? _served : (apiVersion, json);
        return json;
    }
}
