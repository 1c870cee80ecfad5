using System.Text.Json.Serialization;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Usage;
using Cpctl.StaticPods.Revisions.History;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Terminal;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(StatusReport))]
[JsonSerializable(typeof(EtcdUsage))]
[JsonSerializable(typeof(RolloutReport))]
[JsonSerializable(typeof(RevisionHistory))]
[JsonSerializable(typeof(RevisionDiff))]
internal sealed partial class ResultJson : JsonSerializerContext;
