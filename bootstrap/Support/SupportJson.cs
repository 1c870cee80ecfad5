using System.Text.Json.Serialization;
using Cpctl.Cluster.Status;

namespace Cpctl.Bootstrap.Support;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(NodeReport))]
internal sealed partial class SupportJson : JsonSerializerContext;
