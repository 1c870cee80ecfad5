using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// What a command pauses stands in an annotation of the ControlPlane: a GitOps tool that applies the spec does not take it back. The spec
/// has fields of the same meaning, for people who keep it there.
/// </summary>
public static class PauseAnnotation
{
    /// <summary>Set while <c>cpctl rollout pause</c> holds, whatever its value.</summary>
    private const string Rollout = "cpctl.dev/rollout-paused";

    /// <summary>Set while <c>cpctl backup pause</c> holds, whatever its value.</summary>
    private const string Backup = "cpctl.dev/backup-paused";

    /// <summary>Whether nodes that have not begun wait, by the annotation or by spec.rollout.paused.</summary>
    public static bool IsRolloutPaused(ControlPlane controlPlane) => controlPlane.Spec.Rollout.Paused || IsSet(controlPlane, Rollout);

    /// <summary>Whether no scheduled backup or drill begins, by the annotation or by spec.backup.paused.</summary>
    public static bool IsBackupPaused(ControlPlane controlPlane) =>
        controlPlane.Spec.Backup is { Paused: true } || IsSet(controlPlane, Backup);

    /// <summary>What <c>cpctl rollout pause</c> and <c>resume</c> write. An <see cref="EarlierOperator"/> reads only the spec.</summary>
    public static JsonObject OfRollout(ControlPlane controlPlane, bool paused) =>
        paused && EarlierOperator.Manages(controlPlane)
            ? new JsonObject { ["spec"] = new JsonObject { ["rollout"] = new JsonObject { ["paused"] = true } } }
            : Patch(Rollout, "rollout", controlPlane.Spec.Rollout.Paused, paused);

    /// <summary>What <c>cpctl backup pause</c> and <c>resume</c> write.</summary>
    public static JsonObject OfBackup(ControlPlane controlPlane, bool paused) =>
        Patch(Backup, "backup", controlPlane.Spec.Backup is { Paused: true }, paused);

    /// <summary>
    /// Pauses by the annotation. Resumes by taking it away, and the field of the spec with it where that is set: a restore has set it, or a
    /// person.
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
