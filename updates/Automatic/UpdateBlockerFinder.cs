using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Upgrades;

namespace Cpctl.Updates.Automatic;

/// <summary>Lists everything that blocks a release now, so that users see all obstacles at once. Pure.</summary>
internal static class UpdateBlockerFinder
{
    /// <summary>The maximum age of the newest verified backup, so that a restore loses at most a day.</summary>
    private static readonly TimeSpan OldestBackup = TimeSpan.FromDays(1);

    /// <summary>With two control-plane nodes, an update needs the user's consent: restarting either etcd member loses quorum.</summary>
    private const int NeedsConsent = 2;

    private const int MostNodesNamed = 5;

    public static UpdateBlocker Of(string reason, string message) => new() { Reason = reason, Message = message };

    /// <summary>
    /// The obstacles in an upgrade plan. A user may upgrade although a removed API is in use or a kubelet would not start; an automatic
    /// update has nobody to confirm that, so both block it.
    /// </summary>
    public static IReadOnlyList<UpdateBlocker> Of(UpgradePlan plan) =>
        [
            .. plan
                .Findings.Where(finding => finding.IsError || finding.Check == UpgradeFindings.NextKubelet)
                .Select(As(ConditionReasons.UpgradeRefused)),
            .. plan.Apis.Where(use => use.IsUsedByClients).Select(UpgradeFindings.Api).Select(As(ConditionReasons.RemovedApiInUse)),
        ];

    public static IEnumerable<UpdateBlocker> Of(UpdateDecisionInput situation, Release release)
    {
        var (controlPlane, updates, now) = (situation.ControlPlane, situation.ControlPlane.Spec.Updates!, situation.Now);
        if (ReleaseSelector.Failure(release, situation.Status.Failed, now) is { } failed)
        {
            var again = failed.RetryAt is { } from ? $"is tried again from {Rfc3339.Seconds(from)} on" : "is not tried again";
            yield return Of(ConditionReasons.ReleaseFailed, $"release {failed.Name} failed in this cluster and {again}: {failed.Message}");
        }

        if (controlPlane.Status?.Upgrade?.Trial is { } trial && (trial.IsOpen || trial.Rejected))
            yield return Of(ConditionReasons.UpdatesHeld, $"the upgrade to {trial.Version} is neither committed nor taken out of the spec");

        if (updates.Hold)
            yield return AutoUpdateThrottle.Held;

        // Don't start while the rollout is paused: nodes would change whenever it is resumed, even outside the update windows.
        if (PauseAnnotation.IsRolloutPaused(controlPlane))
            yield return Of(ConditionReasons.UpdatesHeld, "the rollout is paused");

        if (!ReleaseSelector.IsOldEnough(release, updates, now))
        {
            yield return Of(
                ConditionReasons.ReleaseTooNew,
                $"release {release.Name} is installed from "
                    + $"{Rfc3339.Seconds(release.Published!.Value + GoDuration.Parse(updates.SoakDuration))} on "
                    + $"(spec.updates.soakDuration is {updates.SoakDuration})"
            );
        }

        foreach (var objection in situation.Objections)
            yield return objection;

        if (
            situation.Kubelets.Behind is { Count: > 0 } behind
            && ReleaseSelector.IsOtherMinor(release.Kubernetes, controlPlane.Spec.Version)
        )
        {
            yield return Of(
                ConditionReasons.KubeletsBehind,
                "the next minor version waits "
                    + $"until the kubelet of {string.Join(", ", behind.Take(MostNodesNamed))} runs {controlPlane.Spec.Version}"
            );
        }

        if (
            situation.Nodes == NeedsConsent
            && !controlPlane.Spec.Rollout.AllowOutage
            && ReleaseSelector.IsNext(release.Etcd, controlPlane.Spec.EtcdVersion, controlPlane.Spec)
        )
        {
            yield return Of(
                ConditionReasons.UpgradeRefused,
                $"etcd {release.Etcd} can't be installed on two control-plane nodes without stopping writes: "
                    + "join a third node, or set spec.rollout.allowOutage"
            );
        }

        if (NotUpgradeable(controlPlane) is { } reason)
            yield return Of(ConditionReasons.NotUpgradeable, reason);

        if (Backup(controlPlane, now) is { } backup)
            yield return Of(ConditionReasons.NoRecentBackup, backup);

        if (Window(situation, updates.Windows) is { } window)
            yield return Of(ConditionReasons.OutsideWindow, window);
    }

    /// <summary>
    /// Returns why the Upgradeable condition blocks an update, such as a problem or a running rollout; null if it does not. A condition
    /// from before the last spec edit also blocks. Otherwise the update would share a revision with the edit, and be rolled back if the
    /// edit fails.
    /// </summary>
    private static string? NotUpgradeable(ControlPlane controlPlane) =>
        controlPlane.Status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.Upgradeable) switch
        {
            { ObservedGeneration: { } judged } when judged < controlPlane.Metadata.Generation =>
                "the operator has not judged the present spec yet",
            { Status: ConditionStatus.True } => null,
            { Message: { } message } => message,
            _ => "the operator has not judged the cluster yet",
        };

    private static string? Backup(ControlPlane controlPlane, DateTimeOffset now) =>
        controlPlane.Spec.Backup is null ? "spec.backup is not set, and updates need a verified backup that is at most a day old"
        : controlPlane.Status?.Backup?.LastVerifiedAt is not { } verified ? "there is no verified backup yet"
        : now - verified > OldestBackup ? $"the newest verified backup is of {Rfc3339.Seconds(verified)}, more than a day ago"
        : null;

    private static string? Window(UpdateDecisionInput situation, IReadOnlyList<UpdateWindow> windows)
    {
        if (windows.Count == 0)
            return null;
        var next = UpdateWindows.Next(windows, situation.Now);
        if (UpdateWindows.OpenUntil(windows, situation.Now) is not { } closes)
            return next;

        // Estimate the update's duration: each node succeeds or fails within verifyTimeout.
        var needed = GoDuration.Parse(situation.ControlPlane.Spec.Rollout.VerifyTimeout) * situation.Nodes;
        return closes - situation.Now >= needed
            ? null
            : $"the window closes {Rfc3339.Seconds(closes)}, "
                + $"and {situation.Nodes} nodes may need {GoDuration.Format(needed)} (spec.rollout.verifyTimeout for each); {next}";
    }

    private static Func<Finding, UpdateBlocker> As(string reason) => finding => Of(reason, $"{finding.About}: {finding.What}");
}
