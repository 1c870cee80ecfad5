using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;

namespace Cpctl.Cluster.Status;

/// <summary>
/// Decides the UpdateAvailable condition, which is absent without spec.updates. An available update never degrades the control plane, and
/// alerts report vulnerabilities.
/// </summary>
public sealed class UpdateAvailableRule : IConditionRule
{
    private const string Type = ConditionTypes.UpdateAvailable;

    public ConditionResult? Decide(ControlPlane controlPlane, DateTimeOffset now) =>
        controlPlane.Spec.Updates is not { } updates
            ? null
            : controlPlane.Status?.Updates switch
            {
                { Target: { FinishedAt: null } target } => ConditionResult.True(
                    Type,
                    ConditionReasons.ReleaseInstalling,
                    $"release {ReleaseVersionFormatter.Of(target)} is being "
                        + $"installed{(target.CompletedAt is null ? "" : ": the control plane runs it, and kubelets follow")}"
                ),
                { Available: { } release } => ConditionResult.True(
                    Type,
                    ConditionReasons.ReleaseAvailable,
                    $"release {ReleaseVersionFormatter.Of(release)} is available{Fixes(release)}"
                ),
                { Blocked: { Reason: ConditionReasons.IndexUnusable } unusable } => Unknown(unusable.Reason, unusable.Message),
                null or { Sequence: null } => Unknown(ConditionReasons.Starting, "the index of releases has not been read yet"),
                _ => ConditionResult.False(
                    Type,
                    ConditionReasons.AsExpected,
                    $"channel {updates.Channel} has no later "
                        + $"{(updates.Automatic == AutomaticUpdates.Minor ? "" : "patch ")}release than the versions that run"
                ),
            };

    private static string Fixes(AvailableRelease release) =>
        release.SecurityFixes.Count == 0 ? "" : $"; it corrects {string.Join(", ", release.SecurityFixes)}";

    private static ConditionResult Unknown(string reason, string message) => new(Type, ConditionStatus.Unknown, reason, message);
}
