using System.Globalization;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The ControlPlane annotation that commits or undoes an upgrade trial. Its value has the trial's start time, so it can't end a later one.
/// </summary>
public static class UpgradeTrialAnnotation
{
    public const string Annotation = "cpctl.dev/upgrade-trial";
    public const string Commit = "commit";
    public const string Undo = "undo";

    /// <param name="action"><see cref="Commit"/> or <see cref="Undo"/>.</param>
    public static string Of(string action, UpgradeTrialStatus trial) =>
        string.Create(CultureInfo.InvariantCulture, $"{action} {trial.Version} {trial.StartedAt?.ToUnixTimeSeconds()}");

    public static bool IsMade(ControlPlane controlPlane, string action, UpgradeTrialStatus trial) =>
        controlPlane.Metadata.Annotations?.GetValueOrDefault(Annotation) == Of(action, trial);
}
