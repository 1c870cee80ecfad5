using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Status;

/// <summary>Formats an upgrade's trial (a reversible upgrade) or rehearsal (a test on copied data) as one line. No I/O.</summary>
public static class UpgradeStatusFormatter
{
    /// <returns>The status line; null if there is no upgrade trial, or the upgrade was made final (committed).</returns>
    public static string? OfTrial(UpgradeTrialStatus? trial)
    {
        if (trial is null or { Phase: TrialPhases.Committed })
            return null;
        var end = trial.EndsAt is { } at ? $"until {ReadableTime.Minutes(at)}" : "until you decide";
        var state = trial.Phase switch
        {
            TrialPhases.RollingOut when trial.KnownProblems is null => "waits to start until `verify` has run",
            TrialPhases.RollingOut => $"is being rolled out; `cpctl upgrade undo` returns to {trial.From}",
            TrialPhases.Running => $"runs and emulates {trial.EmulatedVersion} {end}; `cpctl upgrade commit` completes the upgrade, "
                + $"`cpctl upgrade undo` returns to {trial.From}",
            TrialPhases.Committing => "is being committed",
            TrialPhases.Undoing => $"is being undone, back to {trial.From}",
            _ => $"was undone, back to {trial.From}",
        };
        return $"{trial.Version} {state}{Remark(trial.Message)}";
    }

    /// <returns>The status line; null if there has been no upgrade rehearsal.</returns>
    public static string? OfRehearsal(RehearsalStatus? rehearsal) =>
        rehearsal is null
            ? null
            : $"{rehearsal.From} to {rehearsal.Version}: {rehearsal.Phase}"
                + $"{(rehearsal.FinishedAt is { } at ? $" at {ReadableTime.Minutes(at)}" : "")}{Remark(rehearsal.Message)}";

    private static string Remark(string? message) => string.IsNullOrEmpty(message) ? "" : $" ({message})";
}
