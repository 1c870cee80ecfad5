using System.Text.Json.Serialization;
using Cpctl.Cluster.UpgradeChecks;
using Cpctl.Recovery.Rehearsal;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cli.Upgrade;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters = [typeof(UpgradeFindingConverter)]
)]
[JsonSerializable(typeof(UpgradeReport))]
[JsonSerializable(typeof(RehearsalReport))]
[JsonSerializable(typeof(SpecPreview))]
internal sealed partial class UpgradeJson : JsonSerializerContext;
