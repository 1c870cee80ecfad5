using System.Text.Json.Serialization;
using Cpctl.Etcd.Usage;

namespace Cpctl.Cli.Etcd;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(EtcdUsage))]
internal sealed partial class EtcdUsageJson : JsonSerializerContext;
