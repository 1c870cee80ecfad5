using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Etcd.Launch;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(MemberIdentity))]
[JsonSerializable(typeof(DataDirectoryOwner))]
internal sealed partial class LaunchJsonContext : JsonSerializerContext;
