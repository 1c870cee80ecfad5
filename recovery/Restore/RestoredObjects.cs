using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Joining;

namespace Cpctl.Recovery.Restore;

/// <summary>What becomes of each key of the old cluster in the restored one. Pure.</summary>
/// <param name="facts">What the snapshot says.</param>
/// <param name="spec">What of the spec the new machine changes.</param>
internal sealed class RestoredObjects(SnapshotFacts facts, RestoredSpec spec)
{
    private readonly HashSet<string> _lost = [.. facts.ControlPlaneNodes.Select(node => node.Metadata.Name ?? "")];

    public KeyEdit Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (RegistryKeys.Is(key, RegistryKeys.ControlPlane))
            return KeyEdit.Replace(ControlPlane(value));

        if (ScrubRules.IsDropped(key, _lost))
            return KeyEdit.Drop;

        // A worker stays what it was.
        return RegistryKeys.IsBelow(key, RegistryKeys.ControlPlaneNodes) ? KeyEdit.Replace(Worker(value)) : KeyEdit.Keep;
    }

    /// <summary>Members, nodes and conditions are of the old machines; an agent would look for etcd at their addresses.</summary>
    private byte[] ControlPlane(ReadOnlySpan<byte> value)
    {
        var stored = Parse(value);
        if (spec.Patch is { } patch)
            stored["spec"] = SpecPatch.Merge(stored["spec"]!.AsObject(), StrictJson.Parse(patch)!.AsObject());

        var fields = stored["spec"]!.AsObject();
        fields["controlPlaneEndpoint"] = spec.Endpoint;
        if (!spec.KeepsVirtualIP)
            fields.Remove("virtualIP");
        if (fields["images"] is not JsonObject images)
            fields["images"] = images = [];

        images["cpctl"] = spec.CpctlImage;
        if (fields["backup"] is JsonObject backup && (backup.ContainsKey("schedule") || backup.ContainsKey("drill")))
        {
            // The cluster of before may live, and both would write to one place. A person knows.
            backup["paused"] = true;
        }

        if (stored["metadata"]?["annotations"] is JsonObject annotations)
        {
            // With the status it forgets that the rotation was carried out: left here, it would be once more.
            annotations.Remove(ClusterNames.RotateAnnotation);
            annotations.Remove(Successor.Annotation);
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

        // Which release runs, and which ones failed, nothing else tells.
        if (facts.ControlPlane.Status?.Updates is { } updates)
            status["updates"] = JsonSerializer.SerializeToNode(updates, ApiJson.Default.UpdatesStatus);
        stored["status"] = status;
        return Bytes(stored);
    }

    /// <summary>Without its reports of endpoints, so that this cluster does not announce itself to a worker of the original.</summary>
    private static byte[] Worker(ReadOnlySpan<byte> value)
    {
        var stored = Parse(WithoutIntents(value));
        (stored["status"] as JsonObject)?.Remove("endpoints");
        return Bytes(stored);
    }

    /// <summary>A ControlPlaneNode without what it was asked to do.</summary>
    /// <exception cref="InvalidDataException">It is none.</exception>
    internal static byte[] WithoutIntents(ReadOnlySpan<byte> value)
    {
        var stored = Parse(value);
        if (stored["spec"] is JsonObject fields)
        {
            foreach (var intent in Intents)
                fields.Remove(intent);
        }

        return Bytes(stored);
    }

    private static readonly string[] Intents = ["leave", "evict", "replacedBy", "restart", "reboot", "drain", "renewCertificates", "retry"];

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
