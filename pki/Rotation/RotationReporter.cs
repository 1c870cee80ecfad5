using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>Reports a rotation's progress in Events, status.rotation and status.keys. New static pod revisions use status.keys.</summary>
internal sealed class RotationReporter(IKubernetesClient client, EventRecorder recorder, TimeProvider time)
{
    /// <param name="context">The rotation under way.</param>
    /// <param name="rotated">The kind of key that is rotated.</param>
    /// <param name="step">The rotation's current step.</param>
    /// <param name="waiting">What the rotation waits for; null for nothing.</param>
    internal async Task WriteAsync(
        RotationContext context,
        KeyRotationStrategy rotated,
        string step,
        string? waiting,
        CancellationToken cancellationToken
    )
    {
        var (controlPlane, rotation) = (context.ControlPlane, context.Rotation);
        var now = time.GetUtcNow();
        var isNews = step != rotation.Step;
        var next = rotation with
        {
            Step = step,
            Waiting = waiting,
            Since = isNews ? now : rotation.Since,
            StartedAt = rotation.StartedAt ?? now,
            CompletedAt = step == RotationStepNames.Complete ? now : null,
        };
        var told = controlPlane.Status?.Keys?.Lines.Select(before => before.Name) ?? [];
        var keys = KeysStatusBuilder.Describe(context.Signers, told.Append(rotation.Name).Distinct(StringComparer.Ordinal));
        if (next == controlPlane.Status?.Rotation && AreSame(keys, controlPlane.Status.Keys))
            return;

        await client.PatchControlPlaneStatusAsync(Status(next, keys), cancellationToken);
        if (isNews)
            await recorder.RecordAsync(controlPlane, EventSeverity.Normal, $"Rotation{step}", rotated.Sentence(step), cancellationToken);
    }

    /// <summary>
    /// Restores status.keys and a completed status.rotation from the cluster's CAs and keys, after the ControlPlane was recreated.
    /// </summary>
    internal Task RecallAsync(KeyRotationStatus rotation, SignerSet signers, IEnumerable<string> lines, CancellationToken cancellationToken)
    {
        var names = lines.Append(rotation.Name).Where(name => name.Length > 0).Distinct(StringComparer.Ordinal);
        var status = new JsonObject { ["keys"] = Json(KeysStatusBuilder.Describe(signers, names)) };
        if (rotation.Name.Length > 0)
            status["rotation"] = Json(rotation);

        return client.PatchControlPlaneStatusAsync(status, cancellationToken);
    }

    /// <summary>Reports that the rotation was rejected before it began; the keys are unchanged.</summary>
    internal async Task RefuseAsync(
        RotationContext context,
        KeyRotationStrategy rotated,
        string reason,
        CancellationToken cancellationToken
    )
    {
        var now = time.GetUtcNow();
        var rotation = context.Rotation with
        {
            Step = RotationStepNames.Refused,
            Waiting = reason,
            Since = now,
            StartedAt = now,
            CompletedAt = now,
        };
        await client.PatchControlPlaneStatusAsync(new JsonObject { ["rotation"] = Json(rotation) }, cancellationToken);
        await recorder.RecordAsync(
            context.ControlPlane,
            EventSeverity.Warning,
            $"Rotation{RotationStepNames.Refused}",
            $"the {rotated.Title} is not rotated: {reason}",
            cancellationToken
        );
    }

    /// <summary>Reports the progress of a long key rotation step.</summary>
    internal Task ProgressAsync(string phrase, CancellationToken cancellationToken) =>
        client.PatchControlPlaneStatusAsync(new JsonObject { ["rotation"] = new JsonObject { ["waiting"] = phrase } }, cancellationToken);

    private static bool AreSame(ClusterKeysStatus keys, ClusterKeysStatus? before) =>
        before is not null && JsonNode.DeepEquals(Json(keys), Json(before));

    /// <summary>Serializes for a merge patch: absent fields are written as null, or the merge would keep their old values.</summary>
    private static JsonObject Json(ClusterKeysStatus keys)
    {
        var json = JsonSerializer.SerializeToNode(keys, ApiJson.Default.ClusterKeysStatus)!.AsObject();
        json.TryAdd("kmsEndpoints", null);
        return json;
    }

    /// <inheritdoc cref="Json(ClusterKeysStatus)"/>
    private static JsonObject Json(KeyRotationStatus rotation)
    {
        var json = JsonSerializer.SerializeToNode(rotation, ApiJson.Default.KeyRotationStatus)!.AsObject();
        json.TryAdd("generation", null);
        json.TryAdd("waiting", null);
        json.TryAdd("trustedAt", null);
        json.TryAdd("movedAt", null);
        json.TryAdd("completedAt", null);
        return json;
    }

    private static JsonObject Status(KeyRotationStatus rotation, ClusterKeysStatus keys)
    {
        var status = new JsonObject { ["keys"] = Json(keys), ["rotation"] = Json(rotation) };
        if (rotation is { Step: RotationStepNames.Complete, CompletedAt: { } completed })
        {
            status["rotated"] = new JsonObject
            {
                [rotation.Name] = JsonSerializer.SerializeToNode(completed, ApiJson.Default.DateTimeOffset),
            };
        }

        return status;
    }
}
