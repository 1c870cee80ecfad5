using System.Globalization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The annotation of the ControlPlane by which a person ends a trial. Its value names the trial's start, so it never ends a later trial.
/// </summary>
public static class TrialRequest
{
    public const string Annotation = "cpctl.dev/upgrade-trial";
    public const string Commit = "commit";
    public const string Undo = "undo";

    /// <param name="action"><see cref="Commit"/> or <see cref="Undo"/>.</param>
    public static string Of(string action, TrialStatus trial) =>
        string.Create(CultureInfo.InvariantCulture, $"{action} {trial.Version} {trial.StartedAt?.ToUnixTimeSeconds()}");

    public static bool IsMade(ControlPlane controlPlane, string action, TrialStatus trial) =>
        controlPlane.Metadata.Annotations?.GetValueOrDefault(Annotation) == Of(action, trial);
}
