using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.StaticPods.Events;

namespace Cpctl.StaticPods.Updates;

/// <summary>Writes status.updates when it has changed, and tells by Events what is new in it.</summary>
internal sealed class UpdateReporter(IKubernetesClient client, EventRecorder recorder)
{
    private static readonly string[] Optional = ["sequence", "lastLookAt", "available", "blocked", "target", "previous"];

    /// <param name="controlPlane">With the status of before.</param>
    /// <param name="status">Null removes it.</param>
    /// <param name="cancellationToken">Stops writing.</param>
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
                // A decision from an outdated cache could take the last one back.
                ["metadata"] = new JsonObject { ["resourceVersion"] = controlPlane.Metadata.ResourceVersion },
                ["status"] = new JsonObject { ["updates"] = patch },
            },
            cancellationToken
        );
        foreach (var news in UpdateEvents.Of(before, status))
            await recorder.RecordAsync(controlPlane, news.Severity, news.Reason, news.Message, cancellationToken);
        return true;
    }

    /// <summary>What a merge makes of it: a field that is gone is written as null.</summary>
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
