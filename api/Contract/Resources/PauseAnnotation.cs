using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// The ControlPlane annotations that pause rollouts and backups. Pause commands set them, so that a GitOps tool that reapplies the spec
/// does not undo a pause. The spec has equivalent fields for users who prefer to pause there.
/// </summary>
public static class PauseAnnotation
{
    /// <summary>The annotation that pauses rollouts, set by <c>cpctl rollout pause</c>. Its value is ignored.</summary>
    public const string Rollout = "cpctl.dev/rollout-paused";

    /// <summary>The annotation that pauses scheduled backups, set by <c>cpctl backup pause</c>. Its value is ignored.</summary>
    public const string Backup = "cpctl.dev/backup-paused";

    /// <summary>Whether the annotation or spec.rollout.paused stops the rollout from starting on further nodes.</summary>
    public static bool IsRolloutPaused(ControlPlane controlPlane) => controlPlane.Spec.Rollout.Paused || IsSet(controlPlane, Rollout);

    /// <summary>Whether the annotation or spec.backup.paused suspends scheduled backups and test restores.</summary>
    public static bool IsBackupPaused(ControlPlane controlPlane) =>
        controlPlane.Spec.Backup is { Paused: true } || IsSet(controlPlane, Backup);

    /// <summary>
    /// Returns the ControlPlane patch for <c>cpctl rollout pause</c> or <c>resume</c>. If the cluster runs the operator of cpctl's first
    /// release (<see cref="LegacyOperatorCheck"/>), which ignores the annotation, pausing sets spec.rollout.paused instead.
    /// </summary>
    public static JsonObject OfRollout(ControlPlane controlPlane, bool paused) =>
        paused && LegacyOperatorCheck.Manages(controlPlane)
            ? new JsonObject { ["spec"] = new JsonObject { ["rollout"] = new JsonObject { ["paused"] = true } } }
            : Patch(Rollout, "rollout", controlPlane.Spec.Rollout.Paused, paused);

    /// <summary>Returns the patch of <c>cpctl backup pause</c> or <c>resume</c>.</summary>
    public static JsonObject OfBackup(ControlPlane controlPlane, bool paused) =>
        Patch(Backup, "backup", controlPlane.Spec.Backup is { Paused: true }, paused);

    /// <summary>
    /// Builds the patch that pauses or resumes. Pausing sets the annotation. Resuming removes the annotation, and also clears the spec's
    /// <c>paused</c> field, which a user or a restore from a backup may have set.
    /// </summary>
    private static JsonObject Patch(string annotation, string section, bool isInSpec, bool paused)
    {
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [annotation] = paused ? "true" : null } },
        };
        if (isInSpec && !paused)
            patch["spec"] = new JsonObject { [section] = new JsonObject { ["paused"] = false } };
        return patch;
    }

    private static bool IsSet(ControlPlane controlPlane, string annotation) =>
        controlPlane.Metadata.Annotations?.ContainsKey(annotation) == true;
}
