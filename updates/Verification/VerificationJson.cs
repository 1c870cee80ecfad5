using System.Text.Json.Serialization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Verification;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(VerificationObject))]
[JsonSerializable(typeof(ResourceList<VerificationObject>))]
[JsonSerializable(typeof(ProbeResult))]
internal sealed partial class VerificationJson : JsonSerializerContext;
