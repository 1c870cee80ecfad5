using System.Text.Json.Serialization;

namespace Cpctl.Recovery.Bundles;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(BundleManifest))]
[JsonSerializable(typeof(BundleMetadata))]
[JsonSerializable(typeof(FileKeyIdentity))]
internal sealed partial class BundleJson : JsonSerializerContext;
