using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Builds the ControlPlane of an in-place restore: the current object with the backup's settings. Versions, images and the endpoint keep
/// their running values, because changing them is a separate upgrade or downgrade. Pure.
/// </summary>
internal static class ReturnedControlPlane
{
    /// <exception cref="InvalidDataException">Either value is not a ControlPlane.</exception>
    public static byte[] Merge(ReadOnlySpan<byte> present, ReadOnlySpan<byte> backup, FirstMember member, long epoch)
    {
        var (now, then) = (Parse(present), Parse(backup));
        try
        {
            var spec = then["spec"]!.DeepClone().AsObject();
            var running = now["spec"]!.AsObject();
            foreach (var field in Running)
                Take(running, spec, field);

            // The endpoint has moved since, or is moving: it may be a new virtual address, and certSANs has the old one for kubeconfigs.
            var requested = (string?)running["controlPlaneEndpoint"] ?? EndpointOf(now);
            if (EndpointOf(now) != EndpointOf(then) || requested != EndpointOf(then))
            {
                Take(running, spec, "virtualIP");
                Take(running, spec, "certSANs");
            }

            if (running["etcd"] is JsonObject etcd)
            {
                if (spec["etcd"] is not JsonObject target)
                    spec["etcd"] = target = [];
                Take(etcd, target, "version");
            }

            KeepKubeletSource(running, spec);
            var isChanged = !JsonNode.DeepEquals(running, spec);
            now["spec"] = spec;
            if (isChanged && now["metadata"]?["generation"] is JsonValue generation)
                now["metadata"]!["generation"] = generation.GetValue<long>() + 1;
            if (now["status"] is not JsonObject status)
                now["status"] = status = [];
            status["etcd"] = new JsonObject
            {
                ["clusterId"] = MemberId.ToText(member.ClusterId),
                ["epoch"] = epoch,
                ["members"] = new JsonArray(),
                ["alarms"] = new JsonArray(),
            };
            return Encoding.UTF8.GetBytes(now.ToJsonString() + "\n");
        }
        catch (Exception e) when (e is InvalidOperationException)
        {
            throw new InvalidDataException($"a ControlPlane object can't be read: {e.Message}", e);
        }
    }

    private static readonly string[] Running = ["version", "controlPlaneEndpoint", "images", "imageRepository", "updates", "controlPlane"];

    /// <summary>
    /// Copies the running cluster's spec.kubelet.source into the restored spec. That field decides the kubelets' version: without it, nodes
    /// would return to whatever package their machines have.
    /// </summary>
    private static void KeepKubeletSource(JsonObject running, JsonObject spec)
    {
        if (running["kubelet"]?["source"] is { } source)
            (spec["kubelet"] ??= new JsonObject())["source"] = source.DeepClone();
        else
            (spec["kubelet"] as JsonObject)?.Remove("source");
    }

    private static string? EndpointOf(JsonObject stored) =>
        (string?)(stored["status"]?["endpoint"] ?? stored["spec"]!["controlPlaneEndpoint"]);

    private static void Take(JsonObject from, JsonObject to, string field)
    {
        if (from[field] is { } value)
            to[field] = value.DeepClone();
        else
            to.Remove(field);
    }

    private static JsonObject Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return StrictJson.Parse(value) is JsonObject stored && stored["spec"] is JsonObject
                ? stored
                : throw new InvalidDataException("a ControlPlane object has no spec");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"a ControlPlane object can't be read: {e.Message}", e);
        }
    }
}
