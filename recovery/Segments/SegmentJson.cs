using System.Text.Json.Serialization;

namespace Cpctl.Recovery.Segments;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SegmentHeader))]
internal sealed partial class SegmentJson : JsonSerializerContext;
