using System.Text.Json.Nodes;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install;

/// <summary>A restored cluster's origin: its backup, its last static pod revision number and its epoch.</summary>
/// <param name="Backup">A description that identifies the backup uniquely.</param>
/// <param name="LastRevision">The highest revision number in the backup, or in the running cluster that the restore replaces.</param>
/// <param name="Epoch">The new count of bootstraps, restores and recoveries: one more than the highest that is known.</param>
public sealed record RestoreOrigin(string Backup, long LastRevision, long Epoch)
{
    /// <summary>The running cluster that the restored one replaces; null when there is none.</summary>
    public ReplacedCluster? TakenOver { get; init; }

    /// <summary>The highest etcd revision that the cluster is known to have reached; 0 if an older cpctl saved this record.</summary>
    public long HighestEtcdRevision { get; init; }

    /// <summary>The changes that --patch makes to the backup's spec, as a JSON merge patch; null without --patch.</summary>
    public string? Patch { get; init; }

    /// <summary>
    /// Creates the restored cluster's first static pod revision, numbered after the backup's last. Every component is marked as changed,
    /// because none is running yet.
    /// </summary>
    public Revision Next(RevisionContent content)
    {
        var number = LastRevision + 1;
        return new Revision(
            number,
            content,
            content.Components.Keys.ToDictionary(component => component, _ => number, StringComparer.Ordinal)
        );
    }

    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["backup"] = Backup,
            ["lastRevision"] = LastRevision,
            ["epoch"] = Epoch,
            ["highestEtcdRevision"] = HighestEtcdRevision,
        };
        if (TakenOver is not null)
            json["takenOver"] = TakenOver.ToJson();
        if (Patch is not null)
            json["patch"] = Patch;
        return json;
    }

    public static RestoreOrigin FromJson(JsonNode json) =>
        new(json["backup"]!.GetValue<string>(), json["lastRevision"]!.GetValue<long>(), json["epoch"]!.GetValue<long>())
        {
            TakenOver = json["takenOver"] is { } taken ? ReplacedCluster.FromJson(taken) : null,
            HighestEtcdRevision = json["highestEtcdRevision"]?.GetValue<long>() ?? 0,
            Patch = json["patch"]?.GetValue<string>(),
        };
}
