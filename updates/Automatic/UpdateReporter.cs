using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Updates.Automatic;

/// <summary>Writes status.updates when it changes, and records Events for the changes.</summary>
internal sealed class UpdateReporter(IKubernetesClient client, EventRecorder recorder)
{
    private static readonly string[] Optional = ["sequence", "lastLookAt", "available", "blocked", "target", "previous"];

    /// <param name="controlPlane">Carries the previous status.</param>
    /// <param name="status">The new status; null removes it.</param>
    /// <returns>Whether it had changed.</returns>
    public async Task<bool> ReportAsync(ControlPlane controlPlane, UpdatesStatus? status, CancellationToken cancellationToken)
    {
        var (before, patch) = (controlPlane.Status?.Updates, Patch(status));
        if (JsonNode.DeepEquals(Patch(before), patch))
            return false;
        await client.MergePatchStatusAsync(
            ResourceTypes.ControlPlanes,
            null,
            ControlPlane.OnlyName,
            new JsonObject
            {
                // Send the resourceVersion as a precondition, so that a decision made from a stale cache can't overwrite a newer status.
                ["metadata"] = new JsonObject { ["resourceVersion"] = controlPlane.Metadata.ResourceVersion },
                ["status"] = new JsonObject { ["updates"] = patch },
            },
            cancellationToken
        );
        foreach (var progress in UpdateEventBuilder.Of(before, status))
            await recorder.RecordAsync(controlPlane, progress.Severity, progress.Reason, progress.Message, cancellationToken);
        return true;
    }

    /// <summary>Builds the merge patch, in which a removed field must be written as null.</summary>
    internal static JsonNode? Patch(UpdatesStatus? status)
    {
        if (status is null)
            return null;
        var json = JsonSerializer.SerializeToNode(status, ApiJson.Default.UpdatesStatus)!.AsObject();
        foreach (var field in Optional)
            json.TryAdd(field, null);
        foreach (var target in new[] { json["target"], json["previous"] }.OfType<JsonObject>())
        {
            foreach (var property in ApiJson.Default.UpdateTarget.Properties)
                target.TryAdd(property.Name, null);
        }

        (json["available"] as JsonObject)?.TryAdd("cpctl", null);
        return json;
    }
}
