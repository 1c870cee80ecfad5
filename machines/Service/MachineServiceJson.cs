using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cpctl.Machines.Service;

/// <summary>The JSON serializers of the files that only the machine service reads and writes.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(MachineState))]
[JsonSerializable(typeof(MachineChangeLogEntries))]
internal sealed partial class MachineServiceJson : JsonSerializerContext;
