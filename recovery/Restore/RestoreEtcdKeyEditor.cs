using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Restore;

/// <summary>Decides which etcd keys of the old cluster are changed or dropped in a restore on a new machine. Pure.</summary>
/// <param name="spec">The parts of the spec that change on the new machine.</param>
internal sealed class RestoreEtcdKeyEditor(ControlPlaneInSnapshot facts, RestoredSpec spec)
{
    private static readonly string[] Pauses = [PauseAnnotation.Rollout, PauseAnnotation.Backup];

    private readonly HashSet<string> _lost =
    [
        .. facts
            .ControlPlaneNodes.Concat(facts.Workers.Where(worker => RestoredSpec.Replaces(spec.Node, worker)))
            .Select(node => node.Metadata.Name ?? ""),
    ];

    /// <summary>
    /// The pause annotations of a stored ControlPlane that a restore keeps. A rollout pause that `cpctl eject` set is dropped.
    /// </summary>
    public static IReadOnlyList<string> KeptPauses(JsonObject? controlPlane) =>
        controlPlane?["metadata"]?["annotations"] is JsonObject annotations
            ?
            [
                .. Pauses
                    .Where(annotations.ContainsKey)
                    .Where(pause => pause != PauseAnnotation.Rollout || !annotations.ContainsKey(WellKnownNames.EjectingAnnotation)),
            ]
            : [];

    public RestoreKeyAction Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ControlPlane))
            return RestoreKeyAction.Replace(ControlPlane(value));

        if (DroppedEtcdKeys.IsDropped(key, _lost))
            return RestoreKeyAction.Drop;

        // Keep the other ControlPlaneNode objects: despite the kind's name, they describe workers, which stay in the cluster.
        return WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.ControlPlaneNodes)
            ? RestoreKeyAction.Replace(Worker(value))
            : RestoreKeyAction.Keep;
    }

    /// <summary>
    /// Returns the ControlPlane for the restored cluster, with the adapted spec and a reset status. The old status would make agents look
    /// for etcd on the old machines.
    /// </summary>
    private byte[] ControlPlane(ReadOnlySpan<byte> value)
    {
        var stored = Parse(value);
        if (facts.WasHeld)
        {
            var ran = JsonSerializer.SerializeToNode(facts.WrittenSpec, ApiJson.Default.ControlPlaneSpec)!;
            foreach (var field in new[] { "version", "images", "kubelet" }.Where(name => stored["spec"]![name] is not null))
                stored["spec"]![field] = ran[field]!.DeepClone();
        }

        if (spec.Patch is { } patch)
            stored["spec"] = SpecPatch.Merge(stored["spec"]!.AsObject(), StrictJson.Parse(patch)!.AsObject());

        var fields = stored["spec"]!.AsObject();
        fields["controlPlaneEndpoint"] = spec.Endpoint;
        if (!spec.KeepsVirtualIP)
            fields.Remove("virtualIP");
        if (fields["images"] is not JsonObject images)
            fields["images"] = images = [];

        images["cpctl"] = spec.CpctlImage;
        PauseBackups(fields);
        if (stored["metadata"]?["annotations"] is JsonObject annotations)
        {
            // Drop cpctl's annotations, except those in `kept`. Each asks the old nodes for something, such as a rotation, an ejection or a
            // take-over, and would run again, because the status that records its completion is dropped.
            string[] kept = [.. KeptPauses(stored), BatchRolloutSummary.RetryAnnotation];
            var own = annotations
                .Select(one => one.Key)
                .Where(name => name.StartsWith($"{CpctlApiGroup.Group}/", StringComparison.Ordinal));
            foreach (var request in own.Except(kept).ToList())
                annotations.Remove(request);
        }

        var status = new JsonObject
        {
            ["latestRevision"] = spec.LatestRevision,
            ["etcd"] = new JsonObject
            {
                ["epoch"] = spec.Epoch,
                ["members"] = new JsonArray(),
                ["alarms"] = new JsonArray(),
            },
        };

        // Keep status.updates: nothing else records which release runs and which ones failed.
        if (facts.ControlPlane.Status?.Updates is { } updates)
            status["updates"] = JsonSerializer.SerializeToNode(updates, ApiJson.Default.UpdatesStatus);

        // Keep an upgrade trial, but restart its timer. If that had run out, the operator would commit before anybody could undo it.
        if (facts.ControlPlane.Status?.Upgrade?.Trial is { } trial)
        {
            var upgrade = new UpgradeStatus { Trial = trial with { RunningSince = null, EndsAt = null } };
            status["upgrade"] = JsonSerializer.SerializeToNode(upgrade, ApiJson.Default.UpgradeStatus);
        }

        // Keep status.settingsCanaries, so that a node pool's failed rollout stays stopped after the restore.
        if (stored["status"]?["settingsCanaries"] is { } canaries)
            status["settingsCanaries"] = canaries.DeepClone();
        stored["status"] = status;
        return Bytes(stored);
    }

    /// <summary>Pauses backups, because the old cluster may still write to the same destination.</summary>
    internal static void PauseBackups(JsonObject fields)
    {
        if (
            fields["backup"] is JsonObject backup
            && (backup.ContainsKey("schedule") || backup.ContainsKey("drill") || backup.ContainsKey("continuous"))
        )
        {
            backup["paused"] = true;
        }
    }

    /// <summary>
    /// Returns a worker's stored ControlPlaneNode, edited for the restored cluster. Pending requests, such as a restart, are removed. So is
    /// status.endpoints, so that the restored cluster does not contact a worker that still serves the original cluster. The worker's
    /// assigned settings are removed too, because they may be outdated and all workers would apply them at once. Each worker keeps its
    /// current settings until a rollout reaches it.
    /// </summary>
    private static byte[] Worker(ReadOnlySpan<byte> value)
    {
        var stored = Parse(WithoutIntents(value));
        (stored["status"] as JsonObject)?.Remove("endpoints");
        (stored["spec"] as JsonObject)?.Remove("poolMachine");
        (stored["spec"] as JsonObject)?.Remove("workerSettings");
        if (stored["metadata"] is JsonObject metadata)
            (metadata["annotations"] ??= new JsonObject())[PoolKubelet.RestoredAnnotation] = "true";
        return Bytes(stored);
    }

    /// <summary>
    /// Returns a stored ControlPlaneNode without the requests in its spec, such as a restart, which must not run again. An eviction stays,
    /// because the machine may be compromised.
    /// </summary>
    /// <exception cref="InvalidDataException">The value is not a JSON object.</exception>
    internal static byte[] WithoutIntents(ReadOnlySpan<byte> value)
    {
        var stored = Parse(value);
        if (stored["spec"] is JsonObject fields)
        {
            var isEvicted = fields["evict"]?.GetValueKind() == JsonValueKind.True;
            foreach (var intent in isEvicted ? Intents.Except(["leave", "evict"]) : Intents)
                fields.Remove(intent);
        }

        return Bytes(stored);
    }

    internal static readonly string[] Intents =
    [
        "leave",
        "evict",
        "replacedBy",
        "desiredRole",
        "restart",
        "reboot",
        "drain",
        "renewCertificates",
        "retry",
    ];

    private static JsonObject Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return StrictJson.Parse(value)?.AsObject() ?? throw new InvalidDataException("an object of cpctl's is empty");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException($"an object of cpctl's can't be read: {e.Message}", e);
        }
    }

    private static byte[] Bytes(JsonObject value) => Encoding.UTF8.GetBytes(value.ToJsonString() + "\n");
}
