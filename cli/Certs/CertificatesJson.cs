using System.Text.Json.Serialization;

namespace Cpctl.Cli.Certs;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(CertificateList))]
[JsonSerializable(typeof(PkiFileReportList))]
internal sealed partial class CertificatesJson : JsonSerializerContext;
