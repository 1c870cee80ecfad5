using System.Text.Json.Serialization;
using Cpctl.Adoption.Adopt;

namespace Cpctl.Cli.Adopt;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AdoptionPlan))]
internal sealed partial class AdoptJson : JsonSerializerContext;
