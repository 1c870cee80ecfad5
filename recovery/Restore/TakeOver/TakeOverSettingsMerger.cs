using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// Copies the settings that grant trust or access from the running cluster to the restored one. The user's patch overrides them. Pure.
/// </summary>
internal static class TakeOverSettingsMerger
{
    /// <summary>Returns the restored ControlPlane with the running cluster's access settings; null if it has them already.</summary>
    public static byte[]? Merge(ReadOnlySpan<byte> restored, ReadOnlySpan<byte> present, string? patch)
    {
        var stored = StrictJson.Parse(restored)!.AsObject();
        var spec = Spec(stored["spec"]!.AsObject(), StrictJson.Parse(present)!["spec"]!.AsObject(), patch);
        RestoreEtcdKeyEditor.PauseBackups(spec);
        if (JsonNode.DeepEquals(spec, stored["spec"]))
            return null;
        stored["spec"] = spec;
        if (stored["metadata"]?["generation"] is JsonValue generation)
            stored["metadata"]!["generation"] = generation.GetValue<long>() + 1;
        return Encoding.UTF8.GetBytes(stored.ToJsonString() + "\n");
    }

    /// <summary>Formats the warning that lists the revoked access and finished Jobs that a restore on a new machine brings back.</summary>
    /// <param name="present">The running cluster that is taken over; null if there is none.</param>
    public static string RevivedAccess(SecurityObjectHashes backup, SecurityObjectHashes? present, string? patch)
    {
        var restored = Patched(backup.ControlPlane?["spec"] as JsonObject ?? [], patch);
        return present?.ControlPlane?["spec"] is JsonObject now
            ? RestoredAccessWarning.Of(backup, present, (Patched(now, patch), Spec(restored, now, patch)), TakeOverEtcdKeys.Has)
            : RestoredAccessWarning.Of(backup, restored);
    }

    private static JsonObject Spec(JsonObject restored, JsonObject present, string? patch)
    {
        var spec = SettingsKeptOnRestore.Apply(restored, Patched(present, patch), SettingsKeptOnRestore.Revocable);

        // If the running cluster has no spec.updates, set updates.hold instead of removing the field, which would undo past updates.
        if (present["updates"] is null && restored["updates"] is JsonObject updates)
            spec["updates"] = SpecPatch.Merge(updates, new JsonObject { ["hold"] = true });
        return spec;
    }

    private static JsonObject Patched(JsonObject spec, string? patch) => SpecPatch.Merge(spec, StrictJson.Parse(patch ?? "{}")!.AsObject());
}
