using Cpctl.Api.Contract.Checks;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>What an upgrade would do, and whether it is allowed.</summary>
/// <param name="Components">Each component's current and target versions.</param>
/// <param name="Images">Which nodes have the images already.</param>
/// <param name="Apis">APIs that the wanted version no longer serves.</param>
/// <param name="Findings">The findings, most severe first.</param>
public sealed record UpgradePlan(
    IReadOnlyList<VersionChange> Components,
    IReadOnlyList<ImagePresence> Images,
    IReadOnlyList<RemovedApiUsage> Apis,
    IReadOnlyList<Finding> Findings
)
{
    /// <summary>Whether the upgrade is allowed, which means that no finding is an error.</summary>
    public bool IsPossible => Findings.All(finding => !finding.IsError);

    /// <summary>Whether the upgrade changes the version of any component.</summary>
    public bool ChangesAnything => Components.Any(component => component.Changes);

    public static UpgradePlan Of(UpgradePlanInputs facts)
    {
        var images = UpgradeImageCheck.Of(facts);
        return new(
            UpgradeVersionChanges.Of(facts),
            images,
            facts.ApiUses,
            [.. UpgradeFindings.Of(facts, images).OrderBy(one => one.Severity)]
        );
    }
}
