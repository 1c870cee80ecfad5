using System.Text.Json.Serialization;

namespace Cpctl.Adoption.Tasks;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(AdoptionRecord))]
internal sealed partial class AdoptionProgressJson : JsonSerializerContext;
