using System.Text.Json.Nodes;
using Cpctl.Etcd.Membership;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides whether a restored PersistentVolumeClaim is bound to its former volume. Pure.</summary>
internal static class VolumeBindingRule
{
    public static bool IsRetained(ApiObject volume) => volume.Text("spec", "persistentVolumeReclaimPolicy") == "Retain";

    /// <param name="otherwise">The step planned for the volume, which stands unless restoring the PVC requires another.</param>
    public static (ObjectRestoreStep Claim, ObjectRestoreStep Volume) Decide(
        ObjectRestoreStep claim,
        RestoreCandidate volume,
        ObjectRestoreStep otherwise
    )
    {
        var (name, live) = (volume.Past.Name.Name, volume.Live);
        if (otherwise.Action == ObjectRestoreAction.Refuse)
            return (claim, otherwise);
        if (live is null && IsRetained(volume.Past))
            return (claim, otherwise with { Action = ObjectRestoreAction.Create, Note = "its storage must still exist" });
        if (live is null)
        {
            var unbound = claim.Past.Copy();
            ObjectJson.Set(unbound.Json, ["spec", "volumeName"], null);
            return (claim with { Past = unbound, Note = $"volume {name} was deleted, so it gets a new, EMPTY one" }, otherwise);
        }

        var holder = new ObjectName(
            ObjectKind.Claims,
            live.Text("spec", "claimRef", "namespace"),
            live.Text("spec", "claimRef", "name") ?? ""
        );
        if (holder.Name.Length > 0 && holder != claim.Past.Name)
            return (claim.Refused($"its volume {name} now belongs to {holder}"), otherwise);
        if (live.IsBeingDeleted || (!IsRetained(live) && live.Text("spec", "claimRef", "uid") is not null))
            return (claim.Refused($"its volume {name} is about to be deleted; repeat the command when it is gone or retained"), otherwise);

        // Set the volume's claimRef to the PVC, because the volume may not have been bound yet at the time of the backup.
        var reserved = volume.Past.Copy();
        ObjectJson.Set(reserved.Json, ["spec", "claimRef", "namespace"], claim.Past.Name.Namespace);
        ObjectJson.Set(reserved.Json, ["spec", "claimRef", "name"], claim.Past.Name.Name);
        return (claim, new ObjectRestoreStep(ObjectRestoreAction.Bind, reserved, live, $"to {claim.Past.Name}"));
    }

    /// <summary>
    /// Describes an existing PVC that is not bound to its former volume, as when a GitOps tool recreated it first; else null.
    /// </summary>
    public static string? Mismatch(ApiObject past, ApiObject live) =>
        ObjectGraph.VolumeOf(past) is { } former && ObjectGraph.VolumeOf(live) != former
            ? $"it does NOT have its former volume {former.Name}; if that still exists, delete the claim and repeat the command"
            : null;

    /// <summary>The merge patch that reserves a volume for a PVC by name. It fails if the volume changed after the restore plan.</summary>
    public static JsonObject Patch(ObjectRestoreStep bind) =>
        new()
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = bind.Live!.Text("metadata", "resourceVersion") },
            ["spec"] = new JsonObject
            {
                ["claimRef"] = new JsonObject
                {
                    ["namespace"] = bind.Past.Text("spec", "claimRef", "namespace"),
                    ["name"] = bind.Past.Text("spec", "claimRef", "name"),
                    ["uid"] = null,
                    ["resourceVersion"] = null,
                },
            },
        };
}
