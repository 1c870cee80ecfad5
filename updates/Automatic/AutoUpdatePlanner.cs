using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.Rollouts;
using Cpctl.Updates.Releases;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Decides the next step of automatic updates. Invariants: no new release begins until the control plane has installed or abandoned the
/// current one; a release that failed in this cluster is never chosen again, unless it may only have lacked an image or package; nothing
/// begins without a signed, unexpired index. Pure.
/// </summary>
internal static class AutoUpdatePlanner
{
    /// <returns>The status to write. If its Target changes, the nodes are moved to that target's versions.</returns>
    public static UpdatesStatus Next(UpdateDecisionInput situation)
    {
        var status = situation.Status with { Available = null, Blocked = null };
        // A user has chosen another cpctl image. Forget the update's image, so that a later spec without an image does not restore it.
        if (status.Target is { FinishedAt: not null, CpctlImage: { } image } done && image != situation.ControlPlane.Spec.Images.Cpctl)
            return status with { Target = done with { CpctlImage = null } };

        if (status.Target is not { FinishedAt: null } target)
            return Choose(status, situation);

        // Advance the running update. Once only its kubelets are left, which can take days, a later patch release may replace it.
        var next = InProgressUpdatePlanner.Next(status, situation);
        if (next.Target != target || !MayChoose(situation))
            return next;
        var chosen = Choose(status, situation);
        return chosen.Target != target || RehearsalHold.IsReason(chosen.Blocked?.Reason) ? chosen : next;
    }

    /// <summary>Returns why the next release must wait for its rehearsal; null if it needn't, as when only etcd or cpctl changes.</summary>
    public static UpdateBlocker? Rehearsal(UpdateDecisionInput situation, IEnumerable<ControlPlaneNode> nodes)
    {
        var controlPlane = situation.ControlPlane;
        if (situation.Release is not { } release || !EffectiveSpec.IsLater(release.Kubernetes, controlPlane.Spec.BinaryVersion))
            return null;
        var status = (controlPlane.Status ?? new()) with { Updates = situation.Status with { Available = Describe(release) } };
        const string otherwise = "a newer release in the channel is rehearsed afresh";
        return RehearsalHold.Of(controlPlane with { Status = status }, release.Kubernetes, nodes, otherwise, situation.Now);
    }

    /// <summary>Whether the controller may choose a new release: no update is running, and no cluster verification is due.</summary>
    public static bool MayChoose(UpdateDecisionInput situation) =>
        situation.Status.Target is null or { CompletedAt: not null } && InProgressUpdatePlanner.DueVerification(situation) is null;

    private static UpdatesStatus Choose(UpdatesStatus status, UpdateDecisionInput situation)
    {
        if (situation.Index is not { } index)
        {
            return situation.IndexProblem is { } problem
                ? status with
                {
                    Blocked = UpdateBlockerFinder.Of(ConditionReasons.IndexUnusable, $"the index of releases can't be used: {problem}"),
                }
                : status;
        }

        status = status with { MissingSecurityFixes = ReleaseSelector.MissingSecurityFixes(index, situation.ControlPlane) };
        if (situation.Release is not { } release)
            return status;

        status = status with { Available = Describe(release) };
        if (situation.ControlPlane.Spec.Updates!.Automatic == AutomaticUpdates.None)
            return status;

        var obstacles = UpdateBlockerFinder.Of(situation, release).ToArray();

        // Request the rehearsal only when nothing else blocks the update, so it tests fresh data. Report a needed approval first, though.
        if (situation.Rehearsal is { } hold && (obstacles.Length == 0 || hold.Reason == ConditionReasons.ApprovalNeeded))
            obstacles = [hold, .. obstacles];
        return obstacles.Length > 0
            ? status with
            {
                Blocked = UpdateBlockerFinder.Of(obstacles[0].Reason, string.Join("; ", obstacles.Select(one => one.Message))),
            }
            : status with
            {
                Previous = UpdateTargetBuilder.Before(release, situation.ControlPlane, situation.Now),
                Target = UpdateTargetBuilder.Of(release, situation.ControlPlane, situation.Now),
                Failed = [.. status.Failed.Where(failed => failed.Name != release.Name)],
            };
    }

    private static AvailableRelease Describe(Release release) =>
        new()
        {
            Name = release.Name,
            Kubernetes = release.Kubernetes,
            Etcd = release.Etcd,
            Cpctl = release.Cpctl,
            SecurityFixes = release.SecurityFixes,
            Images = ReleaseImage.Pins(release),
        };
}
