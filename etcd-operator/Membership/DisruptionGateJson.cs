using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Etcd.Membership;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(DisruptionGateState))]
internal sealed partial class DisruptionGateJson : JsonSerializerContext;
