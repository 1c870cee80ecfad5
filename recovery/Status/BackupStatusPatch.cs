using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Recovery.Status;

/// <summary>The status patches of an EtcdBackup, shared by the operator, the agent and manual test restores.</summary>
internal static class BackupStatusPatch
{
    private const string NotPrunedPrefix = "old backups were not deleted: ";

    public static JsonObject Phase(string phase) => new() { ["phase"] = phase };

    /// <summary>
    /// The status patch for a stored and verified backup. It keeps the operator's start time, because the node's clock may differ.
    /// </summary>
    /// <param name="isDrilled">Whether a test restore follows.</param>
    public static JsonObject Verified(BundleMetadata record, string location, bool isDrilled) =>
        new()
        {
            ["phase"] = isDrilled ? BackupPhases.Drilling : BackupPhases.Succeeded,
            ["file"] = record.File,
            ["location"] = location,
            ["revision"] = record.Revision,
            ["hash"] = record.Hash,
            ["totalKeys"] = record.TotalKeys,
            ["sizeBytes"] = record.SizeBytes,
            ["sha256"] = record.Sha256,
            ["verified"] = true,
            ["completedAt"] = Rfc3339.Seconds(record.VerifiedAt),
        };

    /// <summary>The status patch with the result at each additional destination.</summary>
    /// <param name="began">The backup's start time.</param>
    public static JsonObject Copies(IEnumerable<(string Location, string? Failure)> results, DateTimeOffset began) =>
        new()
        {
            ["copies"] = new JsonArray([
                .. results.Select(result =>
                    result.Failure is null
                        ? new JsonObject { ["location"] = result.Location, ["lastVerifiedAt"] = Rfc3339.Seconds(began) }
                        : new JsonObject { ["location"] = result.Location, ["message"] = result.Failure }
                ),
            ]),
        };

    /// <summary>The status patch that records whether one node has a copy of a bundle.</summary>
    /// <param name="storage">One of <see cref="BackupStorageKinds"/>; null if the node lacks the bundle.</param>
    public static JsonObject Holder(string node, string? storage) => new() { ["holders"] = new JsonObject { [node] = storage } };

    /// <summary>The status patch for a backup after which old backups could not be deleted.</summary>
    /// <param name="failure">Why the backup failed at the main destination, if it was stored only at additional ones.</param>
    public static JsonObject NotPruned(string why, string? failure = null) =>
        new() { ["message"] = (failure is null ? "" : $"{failure}; ") + NotPrunedPrefix + why };

    /// <summary>The error that <see cref="NotPruned"/> has recorded in a backup's status; null if there is none.</summary>
    public static string? WhyNotPruned(EtcdBackupStatus status) => status.Message?.Split(NotPrunedPrefix, 2) is [_, var why] ? why : null;

    public static JsonObject Failed(string why, DateTimeOffset now) =>
        new()
        {
            ["phase"] = BackupPhases.Failed,
            ["message"] = why,
            ["completedAt"] = Rfc3339.Seconds(now),
        };

    /// <summary>
    /// The status patch for a finished test restore. The backup itself is marked as successful even if its test restore failed.
    /// </summary>
    public static JsonObject Drilled(string? node, bool passed, string message, DateTimeOffset now) =>
        new() { ["phase"] = BackupPhases.Succeeded, ["drill"] = Drill(node, passed, message, now) };

    /// <param name="node">The node that ran the test restore.</param>
    /// <param name="passed">Whether the restored data matches what the backup records.</param>
    /// <param name="message">What was compared, or what went wrong.</param>
    /// <param name="now">The test restore's completion time.</param>
    public static JsonObject Drill(string? node, bool passed, string message, DateTimeOffset now) =>
        new()
        {
            ["passed"] = passed,
            ["message"] = message,
            ["node"] = node,
            ["completedAt"] = Rfc3339.Seconds(now),
        };

    /// <param name="status">The fields to change.</param>
    /// <param name="seen">
    /// The expected resource version; the patch fails with Conflict if the object has changed. Null for any version.
    /// </param>
    public static Task<EtcdBackup> WriteAsync(
        IKubernetesClient client,
        string backup,
        JsonObject status,
        string? seen,
        CancellationToken cancellationToken
    )
    {
        var patch = new JsonObject { ["status"] = status };
        if (seen is not null)
            patch["metadata"] = new JsonObject { ["resourceVersion"] = seen };
        return client.MergePatchStatusAsync(ResourceTypes.EtcdBackups, null, backup, patch, cancellationToken);
    }
}
