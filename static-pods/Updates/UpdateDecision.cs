using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Status;

namespace Cpctl.StaticPods.Updates;

/// <summary>
/// The next step of updates. Holds always: nothing new begins before the present target is everywhere or has been taken back; a release
/// that failed here is never chosen again, unless only its images were missing; without an index that is signed and valid now, nothing
/// begins. Pure.
/// </summary>
internal static class UpdateDecision
{
    /// <returns>The status to write: with another target, nodes change their versions.</returns>
    public static UpdatesStatus Next(UpdateSituation situation)
    {
        var status = situation.Status with { Available = null, Blocked = null };
        if (status.Target is { CompletedAt: null } target)
            return UnderWay(status, target, situation);

        if (situation.Index is not { } index)
        {
            return situation.IndexProblem is { } problem
                ? status with
                {
                    Blocked = new()
                    {
                        Reason = ConditionReasons.IndexUnusable,
                        Message = $"the index of releases can't be used: {problem}",
                    },
                }
                : status;
        }

        status = status with { MissingSecurityFixes = ReleaseChoice.MissingSecurityFixes(index, situation.ControlPlane.Spec) };
        if (situation.Release is not { } release)
            return status;

        status = status with { Available = Describe(release) };
        if (situation.ControlPlane.Spec.Updates!.Automatic != AutomaticUpdates.Patch)
            return status;

        var obstacles = UpdateObstacles.Of(situation, release).ToArray();
        return obstacles.Length > 0
            ? status with
            {
                Blocked = new() { Reason = obstacles[0].Reason, Message = string.Join("; ", obstacles.Select(one => one.Message)) },
            }
            : status with
            {
                Previous = status.Target,
                Target = TargetOf(release, situation),
                Failed = [.. status.Failed.Where(failed => failed.Name != release.Name)],
            };
    }

    /// <summary>
    /// An etcd that the present target brought stays when the release has no later patch of it: the spec may have an older one, to which
    /// nodes would return.
    /// </summary>
    public static UpdateTarget TargetOf(Release release, UpdateSituation situation)
    {
        var runs = situation.ControlPlane.Spec.EtcdVersion;
        var kept =
            situation.Status.Target is { } present
            && IsSame(present.Etcd, runs)
            && !IsSame(release.Etcd, runs)
            && !EffectiveSpec.IsLater(release.Etcd, runs)
                ? present
                : null;
        return new()
        {
            Name = release.Name,
            Kubernetes = release.Kubernetes,
            Etcd = kept?.Etcd ?? release.Etcd,
            Images = kept is null ? release.Images : [.. release.Images.Where(image => !IsOfEtcd(image)), .. kept.Images.Where(IsOfEtcd)],
            SetAt = Rfc3339.WholeSecond(situation.Now),
        };

        static bool IsOfEtcd(string image) => image.StartsWith("etcd@", StringComparison.Ordinal);
        static bool IsSame(string one, string other) => ReleaseVersion.TryParse(one) == ReleaseVersion.TryParse(other);
    }

    private static UpdatesStatus UnderWay(UpdatesStatus status, UpdateTarget target, UpdateSituation situation) =>
        situation.Outcome switch
        {
            // Somebody has asked for a later version meanwhile: that one failed.
            { Failure: not null } when IsOvertaken(target, situation.ControlPlane.Spec) => status,
            { Failure: { } failure } => status with
            {
                Target = status.Previous,
                Previous = null,
                Failed =
                [
                    .. status.Failed,
                    new()
                    {
                        Name = target.Name,
                        At = Rfc3339.WholeSecond(situation.Now),
                        Message = failure,
                        MissingImage = situation.Outcome.MissingImage,
                    },
                ],
            },
            { IsInstalled: true } => status with { Target = target with { CompletedAt = Rfc3339.WholeSecond(situation.Now) } },
            _ => status,
        };

    private static bool IsOvertaken(UpdateTarget target, ControlPlaneSpec spec) =>
        (ReleaseVersion.TryParse(spec.Version), ReleaseVersion.TryParse(target.Kubernetes)) is ({ } wanted, { } chosen) && wanted > chosen;

    private static AvailableRelease Describe(Release release) =>
        new()
        {
            Name = release.Name,
            Kubernetes = release.Kubernetes,
            Etcd = release.Etcd,
            SecurityFixes = release.SecurityFixes,
        };
}
