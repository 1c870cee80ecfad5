using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// The format of the ConfigMap that outlives the ControlPlane. It has the decisions in the status, which no controller can observe again.
/// </summary>
public static class StatusCopy
{
    private const string FormatVersion = "1";

    private static readonly string[] Pauses = [PauseAnnotation.Rollout, PauseAnnotation.Backup];

    /// <summary>The fields that are copied. Rotations of keys have their own record, in the signers.</summary>
    private static readonly string[] Fields =
    [
        "provenKubelet",
        "cpctlImage",
        "revisionCanaries",
        "settingsCanaries",
        "updates",
        "upgrade",
        "rotated",
        "controlPlane",
    ];

    public static Task<ConfigMap?> ReadAsync(IKubernetesClient client, CancellationToken cancellationToken) =>
        client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, WellKnownNames.StatusCopy, cancellationToken);

    /// <summary>Whether the given spec and its pauses are the last that the operator has seen.</summary>
    public static bool IsOf(ConfigMap? copy, ControlPlane cluster) => Value(copy, "spec") == SpecId(cluster);

    /// <summary>Returns the copied status; null if the copy is missing, damaged or of a later format.</summary>
    public static ControlPlaneStatus? Parse(ConfigMap? copy) =>
        JsonRecordReader.TryRead(Value(copy, "status.json"), ApiJson.Default.ControlPlaneStatus);

    /// <summary>Returns the ConfigMap's data. A canary's record is left out once its change was retried.</summary>
    internal static JsonObject Write(ControlPlane cluster)
    {
        var kept = Kept(cluster.Status!, canaries => canaries.Where(one => one.Retry == RolloutRetry.LastOf(cluster)));
        return new()
        {
            ["formatVersion"] = FormatVersion,
            ["spec"] = SpecId(cluster),
            ["status.json"] = kept.ToJsonString(),
        };
    }

    /// <summary>Returns the status with which a recreated ControlPlane begins. A damaged copy, or a later format, adds nothing.</summary>
    internal static JsonObject Restore(ConfigMap? copy, ControlPlane recreated)
    {
        var stored = Parse(copy) ?? new();

        // A trial's time begins again. A pause may have held it, and nobody could undo it without the object.
        if (stored.Upgrade?.Trial is { IsOpen: true } trial)
            (trial.RunningSince, trial.EndsAt) = (null, null);

        // The annotation of the last retry may be gone with the old object, which is no new retry.
        var status = Kept(stored, canaries => canaries.Select(one => one with { Retry = RolloutRetry.LastOf(recreated) }));

        // Generations begin again at 1, and none of them is proven.
        status["provenGeneration"] = 0;
        return status;
    }

    private static string SpecId(ControlPlane cluster) =>
        string.Join(
            ' ',
            Pauses
                .Intersect(cluster.Metadata.Annotations?.Keys ?? [], StringComparer.Ordinal)
                .Prepend($"{cluster.Metadata.Uid}/{cluster.Metadata.Generation}")
        );

    private static string? Value(ConfigMap? copy, string key) =>
        copy?.Data?.GetValueOrDefault("formatVersion") == FormatVersion ? copy.Data.GetValueOrDefault(key) : null;

    private static JsonObject Kept(ControlPlaneStatus status, Func<IEnumerable<CanaryNodeRecord>, IEnumerable<CanaryNodeRecord>> edit)
    {
        var edited = status with { RevisionCanaries = Edit(status.RevisionCanaries), SettingsCanaries = Edit(status.SettingsCanaries) };
        var all = JsonSerializer.SerializeToNode(edited, ApiJson.Default.ControlPlaneStatus)!;
        return new(Fields.Where(field => all[field] is not null).Select(field => KeyValuePair.Create(field, all[field]?.DeepClone())));

        List<CanaryNodeRecord>? Edit(IReadOnlyList<CanaryNodeRecord>? canaries) =>
            edit((canaries ?? []).OfType<CanaryNodeRecord>()).ToList() is { Count: > 0 } some ? some : null;
    }
}
