using System.Text.Json.Serialization;

namespace Cpctl.Cli.Certs;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(CertificateList))]
[JsonSerializable(typeof(InspectionList))]
internal sealed partial class CertificatesJson : JsonSerializerContext;
