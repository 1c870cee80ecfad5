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
[JsonSerializable(typeof(TestObject))]
[JsonSerializable(typeof(ResourceList<TestObject>))]
[JsonSerializable(typeof(ProbeResult))]
internal sealed partial class VerificationJson : JsonSerializerContext;
