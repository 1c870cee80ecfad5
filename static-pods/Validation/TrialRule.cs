using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Validation;

/// <summary>Decides which version changes are allowed in an upgrade trial, and which must wait for the trial controller. Pure.</summary>
public static class TrialRule
{
    /// <summary>The advice on how to return to the old version after an upgrade trial has been committed.</summary>
    public const string WayBack = "To go back, restore the backup from before the commit: `cpctl restore --in-place --with-versions`.";

    private const string Field = "spec.version";

    /// <summary>The first minor version whose API server, controller manager and scheduler can emulate the one before.</summary>
    private const int SinceMinor = 32;

    /// <summary>The first cpctl release that supports upgrade trials.</summary>
    private const string SinceCpctl = "0.3.0";

    /// <summary>
    /// Whether creating the next revision must wait. Emulation ends only after the status records a commit, so a lost or late status can't
    /// make an upgrade final. An upgrade trial's first revision waits until the cluster has been verified on the old version.
    /// </summary>
    /// <param name="controlPlane">Must carry the effective spec.</param>
    /// <param name="latest">The settings of the newest revision.</param>
    public static bool Holds(ControlPlane controlPlane, ControlPlaneSpec latest)
    {
        var (spec, trial) = (controlPlane.Spec, controlPlane.Status?.Upgrade?.Trial);
        var isUnverified = latest.TrialVersion() is null && trial?.KnownProblems is null;
        if (spec.TrialVersion() is not null)
            return isUnverified || UpgradeTrialVersions.IsNewerMinor(latest.Version, spec.Version);
        return IsDue(spec, latest)
            && (trial is not { Phase: TrialPhases.Committing } || UpgradeTrialVersions.IsNewerMinor(spec.Version, trial.Version));
    }

    /// <summary>Whether changing from the newest revision's settings to the wanted spec is a minor upgrade that needs a trial.</summary>
    public static bool IsDue(ControlPlaneSpec wanted, ControlPlaneSpec latest) =>
        UpgradeTrialVersions.IsNewerMinor(wanted.Version, latest.Version)
        && (wanted.Upgrade?.Trial is not null || latest.TrialVersion() is not null);

    /// <param name="before">The settings that nodes run; null before the first revision.</param>
    internal static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec, ControlPlaneSpec? before)
    {
        if (ReleaseVersion.TryParse(spec.BinaryVersion) is not { } binary)
            return [];
        if (before is not null && IsDue(spec, before) && binary.Minor < SinceMinor)
        {
            var why = $"Kubernetes emulates the previous minor version only from v1.{SinceMinor} on";
            return [new(Field, $"{spec.Version} can't be put on trial", why, "Remove spec.upgrade.trial to upgrade without one.")];
        }

        // Judge the cpctl image by its tag, because its capabilities are unknown until it runs.
        var isTried = spec.TrialVersion() is not null || (before is not null && IsDue(spec, before));
        if (isTried && spec.Images.Cpctl is { } image && EffectiveSpec.IsLater(SinceCpctl, ImageTag.Of(image)))
        {
            var why = $"cpctl before {SinceCpctl} would drop the emulation, which commits the upgrade";
            return [new("spec.images.cpctl", $"can't be {image} during a trial", why, "Keep a later image until the trial has ended.")];
        }

        if (spec.TrialVersion() is null)
            return [];
        if (binary.Minor > ReleaseVersion.TryParse(spec.Version)?.Minor + 1)
        {
            const string Remedy = "Write the version on trial again, and run `cpctl upgrade commit` first.";
            return [new(Field, $"can't be {spec.BinaryVersion} during a trial", $"{spec.EmulatedVersion} is still emulated", Remedy)];
        }

        // The other rules check the emulated version. Check the flags and feature gates against the new binaries' version too.
        var binaries = spec with { Version = spec.BinaryVersion };
        return [.. FeatureGateRule.Check(binaries, []), .. ComponentFlagRule.Check(binaries)];
    }

    /// <summary>Rejects an upgrade trial while an agent is too old for it, and a return to the old minor version after a commit.</summary>
    internal static IEnumerable<ConfigProblem> CheckInCluster(
        ControlPlaneSpec spec,
        UpgradeTrialStatus? trial,
        Revision latest,
        IReadOnlyList<ControlPlaneNode> nodes
    )
    {
        var settings = NodeSettings.Of(latest);
        if (IsDue(spec, settings) && !AgentCapabilities.Of(nodes, latest).Contains(AgentCapabilities.UpgradeTrial, StringComparer.Ordinal))
        {
            yield return new(
                Field,
                $"{spec.Version} can't be put on trial yet",
                "a control-plane node runs an earlier cpctl, which would drop the emulation",
                "Upgrade cpctl first, with the previous version in the spec."
            );
        }

        if (
            trial is { IsCommitted: true }
            && UpgradeTrialVersions.IsNewerMinor(trial.Version, spec.Version)
            && (trial.Phase == TrialPhases.Committing || UpgradeTrialVersions.IsNewerMinor(settings.Version, spec.Version))
        )
        {
            yield return new(Field, $"can't return to {spec.Version}", $"the trial of {trial.Version} has been committed", WayBack);
        }
    }
}
