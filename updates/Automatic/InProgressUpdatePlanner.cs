using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Decides the next step of an update in progress. The cluster is verified before the update, after each control-plane node, and while
/// kubelets are upgraded. Invariants: a release is blamed only for problems that the cluster did not have before, and no rollback goes to a
/// version that can't read the stored data. Pure.
/// </summary>
internal static class InProgressUpdatePlanner
{
    private const int MostProblemsNamed = 3;

    /// <summary>
    /// Delay before retrying a release that may have failed on a missing image or package. Mirrors catch up within a day.
    /// </summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromDays(1);

    /// <summary>If a verification of the cluster is due, returns how many nodes the update has changed so far; otherwise null.</summary>
    public static int? DueVerification(UpdateDecisionInput situation)
    {
        var (nodes, kubelets) = (situation.Outcome, situation.Kubelets);
        return AutoUpdateThrottle.UnderWay(situation.ControlPlane) switch
        {
            null => null,
            _ when nodes.IsBusy || FailureOf(situation) is not null => null,
            { Verified: null } => 0,
            { CompletedAt: null } target => nodes.Changed > target.Verified ? nodes.Changed : null,
            _ when kubelets.IsBusy => null,
            var target when AutoUpdateThrottle.IsVerificationDue(target, kubelets.Changed) => kubelets.Changed,
            var target => kubelets.Behind.Count == 0 && kubelets.Changed > target.Verified ? kubelets.Changed : null,
        };
    }

    /// <param name="status">Must have an unfinished target.</param>
    public static UpdatesStatus Next(UpdatesStatus status, UpdateDecisionInput situation)
    {
        var (target, now) = (status.Target!, Rfc3339.WholeSecond(situation.Now));
        // Stop blaming failures on this update if the user's spec now requests a later version.
        if (AutoUpdateThrottle.UnderWay(situation.ControlPlane) is null)
            return situation.Outcome.IsInstalled ? status with { Target = target with { CompletedAt = now, FinishedAt = now } } : status;

        if (FailureOf(situation) is { } failure)
            return GiveUp(status, failure, situation);

        if (target.CompletedAt is null && situation.ControlPlane.Spec.Updates!.Automatic == AutomaticUpdates.None)
            return status with { Target = Retreat(target, status.Previous, mayBeMissing: false, situation).Target, Previous = null };

        if (DueVerification(situation) is { } changed)
            return situation.Verification is { } result ? Judge(status, changed, result, situation) : status;

        return target switch
        {
            { CompletedAt: null } when TrialOf(situation) is { IsCommitted: false } => status with { Blocked = Obstacle(situation) },
            { CompletedAt: null } when situation.Outcome.IsInstalled && target.Verified is not null => status with
            {
                Target = target with { CompletedAt = now, Verified = situation.Kubelets.Changed },
            },
            { CompletedAt: not null }
                when situation is { Kubelets: { Behind: [], IsBusy: false }, Outcome.IsBusy: false, WorkersBehind: null } => status with
            {
                Target = target with { FinishedAt = now },
            },
            _ => status with { Blocked = Obstacle(situation) },
        };
    }

    private static ReleaseFailure? FailureOf(UpdateDecisionInput situation) =>
        situation.Index?.Releases.FirstOrDefault(release => release.Name == situation.Status.Target?.Name)?.Withdrawn is { } why
            ? new($"its publisher has withdrawn it: {why}")
        : TrialOf(situation) is { Rejected: true } trial ? new($"its trial was undone: {trial.Message}")
        : situation.Status.Target?.CompletedAt is null ? situation.Outcome.Failure
        : situation.Kubelets.Failure;

    /// <summary>The status of the upgrade trial (an undoable minor upgrade) that belongs to this update; null if there is none.</summary>
    private static UpgradeTrialStatus? TrialOf(UpdateDecisionInput situation) =>
        (situation.ControlPlane.Status?.Upgrade?.Trial, situation.Status.Target) is ({ } trial, { } target)
        && trial.Version == target.Kubernetes
        && (trial.IsOpen || trial.StartedAt >= target.SetAt)
            ? trial
            : null;

    private static UpdateBlocker? Obstacle(UpdateDecisionInput situation) =>
        AutoUpdateThrottle.Pause(situation.ControlPlane.Spec, situation.Now)
        ?? (situation.Kubelets.BlockedDrains is { } drains ? UpdateBlockerFinder.Of(ConditionReasons.DrainBlocked, drains) : null)
        ?? (
            situation is { Status.Target.CompletedAt: not null, WorkersBehind: { } why }
                ? UpdateBlockerFinder.Of(ConditionReasons.WorkersBehind, $"not every worker has the release: {why}")
                : null
        );

    /// <summary>
    /// Decides from the result of a cluster verification whether the update goes on. A failed verification counts only after
    /// spec.rollout.verifyTimeout and at least two attempts.
    /// </summary>
    private static UpdatesStatus Judge(UpdatesStatus status, int changed, VerificationResult result, UpdateDecisionInput situation)
    {
        var target = status.Target!;
        var problems = result
            .Problems.Where(problem =>
                problem.Severity == Severity.Unchecked
                || (!problem.IsIgnored && !target.KnownProblems.Contains(VerificationResult.Key(problem), StringComparer.Ordinal))
            )
            .ToArray();

        // Don't begin the update if a verification check can't run, because that check could not detect a broken release either.
        if (target.Verified is null && Array.Find(problems, problem => problem.Severity == Severity.Unchecked) is { } obstacle)
        {
            var cause = VerificationResult.Text(obstacle);
            var message = $"the cluster can't be verified, so no node changes: {cause} (`cpctl verify` runs the same checks)";
            return status with { Blocked = UpdateBlockerFinder.Of(ConditionReasons.NotVerified, message) };
        }

        var limit = GoDuration.Parse(situation.ControlPlane.Spec.Rollout.VerifyTimeout);
        if (problems.Length > 0 && (result.Attempts < 2 || result.Elapsed < limit))
            return status;

        if (target.Verified is null)
        {
            return status with
            {
                Target = target with { Verified = changed, KnownProblems = [.. result.Problems.Select(VerificationResult.Key)] },
            };
        }

        if (problems.Length == 0)
            return status with { Target = target with { Verified = changed } };

        var with = target.CompletedAt is null ? $"{changed} of {situation.Nodes} control-plane nodes" : $"{changed} of its kubelets";
        var named = string.Join("; ", problems.Take(MostProblemsNamed).Select(VerificationResult.Text));
        return GiveUp(status, new($"with {with} changed, the cluster fails its verification: {named}"), situation);
    }

    private static UpdatesStatus GiveUp(UpdatesStatus status, ReleaseFailure failure, UpdateDecisionInput situation)
    {
        var (next, consequence) = Retreat(status.Target!, status.Previous, failure.MayBeMissing, situation);
        var failed = new FailedRelease
        {
            Name = status.Target!.Name,
            At = Rfc3339.WholeSecond(situation.Now),
            Message = $"{failure.Message} ({consequence})",
            RetryAt = failure.MayBeMissing ? Rfc3339.WholeSecond(situation.Now) + RetryAfter : null,
        };
        return status with { Target = next, Previous = null, Failed = [.. status.Failed, failed] };
    }

    /// <summary>
    /// Chooses the versions to roll back to after a failed update. A new minor version of Kubernetes or etcd is kept once every node may
    /// have run it, because it may have stored data that the old version can't read.
    /// </summary>
    /// <param name="mayBeMissing">The update failed, and perhaps only for lack of an image or package.</param>
    private static (UpdateTarget? Target, string Consequence) Retreat(
        UpdateTarget target,
        UpdateTarget? before,
        bool mayBeMissing,
        UpdateDecisionInput situation
    )
    {
        if (before is null)
            return (null, "nodes return to the versions of the spec");

        var trial = TrialOf(situation);
        if (trial is { IsCommitted: false })
            return (before, $"nodes return to {before.Name}");

        var isEverywhere = target.CompletedAt is not null || situation.Outcome.IsEverywhere || trial is not null;
        var isOfKubelet = target.CompletedAt is not null && situation.Kubelets.Failure is not null;
        if (isOfKubelet || (isEverywhere && ReleaseSelector.IsOtherMinor(target.Kubernetes, before.Kubernetes)))
        {
            var kept = UpdateTargetBuilder.WithoutKubelets(target, before, situation.Now);
            return (kept, $"the control plane keeps the release, and kubelets run {kept.KubeletTag!.Split('@')[0]}");
        }

        // Decide whether every node may have run the new version. A node that lacked an image has not: it kept its old components.
        var mayBeEverywhere = isEverywhere || (situation.Outcome.HasReachedAll && !mayBeMissing);
        return mayBeEverywhere && ReleaseSelector.IsOtherMinor(target.Etcd, before.Etcd)
            ? (UpdateTargetBuilder.WithEtcdOf(target, before), $"nodes return to {before.Name}, but keep etcd {target.Etcd}")
            : (before, $"nodes return to {before.Name}");
    }
}
