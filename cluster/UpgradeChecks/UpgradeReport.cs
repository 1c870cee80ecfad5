using Cpctl.Api.Contract.Checks;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Cluster.UpgradeChecks;

/// <summary>The JSON and YAML form of an upgrade plan, which scripts depend on.</summary>
public sealed record UpgradeReport(
    bool Possible,
    IReadOnlyList<VersionChange> Components,
    IReadOnlyList<ImagePresence> Images,
    IReadOnlyList<RemovedApiReportEntry> RemovedApis,
    IReadOnlyList<Finding> Findings
)
{
    public static UpgradeReport Of(UpgradePlan plan) =>
        new(
            plan.IsPossible,
            plan.Components,
            plan.Images,
            [
                .. plan.Apis.Select(use => new RemovedApiReportEntry(
                    use.Api.ApiVersion,
                    use.Api.Resource,
                    $"v1.{use.Api.RemovedIn}",
                    use.Api.Instead,
                    use.Objects,
                    use.Requested
                )),
            ],
            plan.Findings
        );
}
