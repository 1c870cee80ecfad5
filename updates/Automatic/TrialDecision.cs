using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Decides the next status.upgrade.trial, the state of a reversible minor upgrade. Invariants: if the status and the revisions disagree,
/// the revisions win; a commit is final; a release is blamed only for problems that the cluster did not have before. Pure.
/// </summary>
internal static class TrialDecision
{
    private const int MostProblemsNamed = 3;

    /// <summary>The minimum interval between successful cluster verifications, each of which starts a pod on every node.</summary>
    private static readonly TimeSpan VerifyInterval = TimeSpan.FromMinutes(30);

    public static UpgradeTrialStatus? Next(TrialInput input)
    {
        var (wanted, latest, trial) = (input.ControlPlane.Spec, input.Settings, input.Trial);
        if (trial is { IsOpen: true })
            return Advance(trial, input);

        if (trial is { Phase: TrialPhases.Committing })
        {
            return input.Everywhere(settings => UpgradeTrialVersions.IsNewerMinor(settings.Version, trial.From))
                ? trial with
                {
                    Phase = TrialPhases.Committed,
                }
                : trial;
        }

        var isRejected = trial is { Rejected: true } && trial.Version == wanted.Version;
        if (!isRejected && TrialRule.IsDue(wanted, latest) && (input.IsAccepted || latest.TrialVersion() is not null))
        {
            // As the version to return to, prefer a patch release that a node has run. The newest revision's may have failed.
            var good = input.Nodes.Max(node => node.LastGood) is { } number ? input.SettingsOf(number) : null;
            var emulated = UpgradeTrialVersions.MinorOf(latest.Version);
            var old =
                good is not null && latest.TrialVersion() is null && UpgradeTrialVersions.MinorOf(good.Version) == emulated ? good : latest;
            return new UpgradeTrialStatus
            {
                Version = latest.TrialVersion() ?? wanted.Version,
                From = old.Version,
                EmulatedVersion = emulated,
                Etcd = old.EtcdVersion,
                Phase = TrialPhases.RollingOut,
                StartedAt = Rfc3339.WholeSecond(input.Now),
            };
        }

        if (trial is null)
            return null;
        var isUndone = trial.Phase == TrialPhases.Undoing && input.Everywhere(settings => settings.TrialVersion() is null);
        return trial with { Phase = isUndone ? TrialPhases.Undone : trial.Phase, Rejected = isRejected };
    }

    /// <summary>
    /// The cluster verification that the upgrade trial needs now; null for none. The cluster is verified before the trial, at intervals,
    /// when the trial's duration ends, and when a reachable node is not ready.
    /// </summary>
    public static VerificationStep? DueVerification(TrialInput input)
    {
        if (input.Trial is not { IsOpen: true } trial)
            return null;
        if (trial.KnownProblems is null)
            return new(trial.StartedAt, null, -1);
        if (trial.RunningSince is not { } since || input.Nodes.Any(node => node is { IsBusy: true, Reachable: true }))
            return null;

        // Each interval must exceed spec.rollout.verifyTimeout, because only a problem that lasts that long undoes the upgrade.
        var round = (int)((input.Now - since) / (VerifyInterval + (3 * Timeout(input))));
        var isAiling = input.Nodes.Any(node => node is { Reachable: true, Ready: false });
        return new(since, input.Now >= trial.EndsAt ? trial.EndsAt : null, (2 * round) + (isAiling ? 1 : 0));
    }

    /// <summary>The problems that count against the new release: new ones, and any check that could not run.</summary>
    public static IReadOnlyList<Finding> Problems(UpgradeTrialStatus trial, VerificationResult result) =>
        [.. result.Problems.Where(problem => problem.Severity == Severity.Unchecked || IsNew(problem, trial))];

    private static UpgradeTrialStatus Advance(UpgradeTrialStatus trial, TrialInput input)
    {
        var wanted = input.ControlPlane.Spec;
        if (UpgradeTrialVersions.IsNewerMinor(input.Settings.Version, trial.From))
            return Commit(trial, "a revision without emulation exists");
        if (!UpgradeTrialVersions.IsNewerMinor(wanted.Version, trial.From))
            return Undo(trial, "the version was set back") with { Rejected = false };
        if (UpgradeTrialAnnotation.IsMade(input.ControlPlane, UpgradeTrialAnnotation.Undo, trial))
            return Undo(trial, "`cpctl upgrade undo` asked for it");

        // The spec requests an even later minor version, which the operator rejects. Keep the trial as it is until the spec is corrected.
        if (UpgradeTrialVersions.IsNewerMinor(wanted.Version, trial.Version))
            return trial;
        if (wanted.Version != trial.Version)
            return trial with { Version = wanted.Version, Phase = TrialPhases.RollingOut, RunningSince = null, EndsAt = null };
        if (input.IsAccepted && UpgradeTrialAnnotation.IsMade(input.ControlPlane, UpgradeTrialAnnotation.Commit, trial))
            return Commit(trial, "`cpctl upgrade commit` asked for it");
        if (trial.KnownProblems is null)
            return input.Verification is { } before ? NoteProblems(trial, before, input) : trial;
        if (trial.RunningSince is { } since)
            return Judge(trial, since, input);

        // Don't blame the release for a missing image or a failed join. After a missing image, `cpctl rollout retry` resumes the rollout.
        var failed = input.Nodes.FirstOrDefault(node => node is { IsNew: false, MissingImage: null } && node.Failed == input.Latest);
        if (failed is not null && input.Settings.TrialVersion() == trial.Version)
            return Undo(trial, $"revision {input.Latest} failed on {failed.Name}: {failed.FailureReason}");
        return input.Everywhere(settings => settings.TrialVersion() == trial.Version)
            ? Judge(trial with { Phase = TrialPhases.Running }, Rfc3339.WholeSecond(input.Now), input)
            : trial;
    }

    /// <summary>Records the problems that predate the trial. A check that could not run may hide some, so it is retried first.</summary>
    private static UpgradeTrialStatus NoteProblems(UpgradeTrialStatus trial, VerificationResult result, TrialInput input) =>
        Problems(trial, result) is [var obstacle, ..] && result.Elapsed < Timeout(input)
            ? trial with
            {
                Message = $"the cluster can't be verified: {VerificationResult.Text(obstacle)}",
            }
            : trial with
            {
                KnownProblems = [.. result.Problems.Select(VerificationResult.Key)],
                Message = null,
            };

    /// <summary>Undoes a running upgrade trial if new problems persist, and commits a healthy one once its duration has passed.</summary>
    private static UpgradeTrialStatus Judge(UpgradeTrialStatus trial, DateTimeOffset since, TrialInput input)
    {
        // Without spec.upgrade.trial there is no end time, because removing that field must not commit the upgrade.
        DateTimeOffset? end = GoDuration.TryParse(input.ControlPlane.Spec.Upgrade?.Trial?.Duration, out var time) ? since + time : null;
        var next = trial with { RunningSince = since, EndsAt = end is { } at ? Rfc3339.WholeSecond(at) : null };
        if (next.EndsAt != trial.EndsAt || input.Verification is not { } result)
            return next;

        var problems = Problems(trial, result);
        if (problems.Count > 0)
        {
            var named = string.Join("; ", problems.Take(MostProblemsNamed).Select(VerificationResult.Text));
            var why = $"the cluster fails its verification: {named}";
            var isWorse = problems.Any(problem => IsNew(problem, trial)) && result.Attempts >= 2 && result.Elapsed >= Timeout(input);
            return isWorse ? Undo(next, why) : next with { Message = why };
        }

        var obstacle =
            end is null ? "spec.upgrade.trial is absent, so only `cpctl upgrade commit` or `cpctl upgrade undo` ends the trial"
            : !input.IsAccepted ? "the commit waits: the operator would refuse the spec; see `cpctl upgrade plan`"
            : PauseAnnotation.IsRolloutPaused(input.ControlPlane) ? "the commit waits: the rollout is paused"
            : input.Nodes.FirstOrDefault(node => !node.Ready || !node.Reachable || node.LastGood != input.Latest) is { } behind
                ? $"the commit waits: {behind.Name} is not ready with revision {input.Latest}"
            : null;
        return obstacle is null && input.Now >= next.EndsAt
            ? Commit(next, "its time is over, and the cluster passed its verification")
            : next with
            {
                Message = obstacle,
            };
    }

    private static bool IsNew(Finding problem, UpgradeTrialStatus trial) =>
        !problem.IsIgnored && trial.KnownProblems?.Contains(VerificationResult.Key(problem), StringComparer.Ordinal) == false;

    private static TimeSpan Timeout(TrialInput input) => GoDuration.Parse(input.Settings.Rollout.VerifyTimeout);

    private static UpgradeTrialStatus Commit(UpgradeTrialStatus trial, string why) =>
        trial with
        {
            Phase = TrialPhases.Committing,
            EndsAt = null,
            Message = why,
        };

    private static UpgradeTrialStatus Undo(UpgradeTrialStatus trial, string why) =>
        trial with
        {
            Phase = TrialPhases.Undoing,
            EndsAt = null,
            Message = why,
            Rejected = true,
        };
}
