using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Configuration;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(MachineServiceRequest))]
[JsonSerializable(typeof(MachineServiceReport))]
[JsonSerializable(typeof(MachineServiceHeartbeat))]
public sealed partial class MachineJson : JsonSerializerContext
{
    /// <inheritdoc cref="JsonRecordReader.Load"/>
    public static T? Load<T>(string file, JsonTypeInfo<T> type)
        where T : class => JsonRecordReader.Load(file, type);

    public static void Save<T>(string file, T value, JsonTypeInfo<T> type) =>
        AtomicFile.Write(file, JsonSerializer.SerializeToUtf8Bytes(value, type), FileModes.Secret);

    /// <summary>
    /// Saves a file and updates its modification time even if the content is unchanged, because readers use that time as a heartbeat.
    /// </summary>
    internal static void Renew<T>(string file, T value, JsonTypeInfo<T> type, TimeProvider time)
    {
        Save(file, value, type);
        File.SetLastWriteTimeUtc(file, time.GetUtcNow().UtcDateTime);
    }
}
