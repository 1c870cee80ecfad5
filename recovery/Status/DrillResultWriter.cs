using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Recovery.Status;

/// <summary>Records the result of a manual test restore in the backup's EtcdBackup.</summary>
internal static class DrillResultWriter
{
    /// <summary>
    /// Records a test restore's result in the EtcdBackup that has the backup file's SHA-256. Status, conditions and metrics derive from
    /// that object.
    /// </summary>
    /// <param name="node">The node that ran the test restore.</param>
    /// <param name="passed">Whether the restored data matches what the backup records.</param>
    /// <param name="message">What was compared, or what went wrong.</param>
    /// <param name="now">The test restore's completion time.</param>
    /// <returns>The name of the EtcdBackup; null when the cluster has none for this file.</returns>
    public static async Task<string?> NoteAsync(
        IKubernetesClient client,
        string file,
        string node,
        bool passed,
        string message,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var backups = await client.ListAllAsync(ResourceTypes.EtcdBackups, null, null, cancellationToken);
        await using var content = File.OpenRead(file);
        var hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        if (backups.FirstOrDefault(backup => backup.Status?.Sha256 == hash) is not { } found)
            return null;
        var status = new JsonObject { ["drill"] = BackupStatusPatch.Drill(node, passed, message, now) };
        await BackupStatusPatch.WriteAsync(client, found.Metadata.Name!, status, seen: null, cancellationToken);
        return found.Metadata.Name;
    }
}
