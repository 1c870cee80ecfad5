using System.Text.Json.Serialization;
using Cpctl.StaticPods.Revisions.History;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Rollout;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(RolloutReport))]
[JsonSerializable(typeof(RevisionHistory))]
[JsonSerializable(typeof(RevisionDiff))]
internal sealed partial class RolloutJson : JsonSerializerContext;
