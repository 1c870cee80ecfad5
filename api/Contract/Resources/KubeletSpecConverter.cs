using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Serializes the KubeletConfiguration fields inline, beside extraArgs and source.</summary>
internal sealed class KubeletSpecConverter : JsonConverter<KubeletSpec>
{
    private const string ExtraArgs = "extraArgs";
    private const string Source = "source";

    public override KubeletSpec Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var fields = JsonNode.Parse(ref reader) as JsonObject ?? throw new JsonException("spec.kubelet is not an object");
        var flags = fields[ExtraArgs]?.Deserialize(ApiJson.Default.IReadOnlyDictionaryStringString);
        var source = fields[Source]?.Deserialize(ApiJson.Default.KubeletSourceSpec);
        fields.Remove(ExtraArgs);
        fields.Remove(Source);
        return new KubeletSpec
        {
            ExtraArgs = flags,
            Source = source,
            Configuration = fields.Count == 0 ? null : fields,
        };
    }

    public override void Write(Utf8JsonWriter writer, KubeletSpec value, JsonSerializerOptions options)
    {
        var fields = value.Configuration?.DeepClone().AsObject() ?? [];
        if (value.ExtraArgs is { } flags)
            fields[ExtraArgs] = JsonSerializer.SerializeToNode(flags, ApiJson.Default.IReadOnlyDictionaryStringString);
        if (value.Source is { } source)
            fields[Source] = JsonSerializer.SerializeToNode(source, ApiJson.Default.KubeletSourceSpec);
        fields.WriteTo(writer, options);
    }
}
