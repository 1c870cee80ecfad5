using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Pki.Signers;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(ClusterKeySetDocument))]
[JsonSerializable(typeof(UserSuppliedCaDocument))]
internal sealed partial class ClusterKeySetJson : JsonSerializerContext;
