using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Restore.Present;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Builds the ControlPlane object that an in-place restore writes. It is the current object with the backup's spec, except that the
/// <see cref="SettingsKeptOnRestore"/> keep their current values. Pure.
/// </summary>
internal static class InPlaceControlPlaneMerger
{
    /// <exception cref="InvalidDataException">Either value is not a ControlPlane.</exception>
    public static byte[] Merge(
        ReadOnlySpan<byte> present,
        ReadOnlySpan<byte> backup,
        RestoredMember member,
        long epoch,
        RestoreVersionRollback? versions = null
    )
    {
        var (now, then) = (Parse(present), Parse(backup));
        try
        {
            var spec = Spec(now, then);
            var isChanged = versions is not null || !JsonNode.DeepEquals(now["spec"], spec);
            now["spec"] = spec;
            versions?.ApplyTo(now);
            if (isChanged && now["metadata"]?["generation"] is JsonValue generation)
                now["metadata"]!["generation"] = generation.GetValue<long>() + 1;
            return RecoveryEtcdKeyEditor.WithNewEtcd(now, member, epoch);
        }
        catch (Exception e) when (e is InvalidOperationException)
        {
            throw new InvalidDataException($"a ControlPlane object can't be read: {e.Message}", e);
        }
    }

    /// <summary>Returns the spec after the restore, built from the current ControlPlane and the one in the backup.</summary>
    public static JsonObject Spec(JsonObject now, JsonObject then)
    {
        // If the current or requested API endpoint differs from the backup's, keep virtualIP and certSANs: kubeconfigs rely on them.
        var requested = (string?)now["spec"]!["controlPlaneEndpoint"] ?? EndpointOf(now);
        string[] ofEndpoint = EndpointOf(now) != EndpointOf(then) || requested != EndpointOf(then) ? ["virtualIP", "certSANs"] : [];
        return SettingsKeptOnRestore.Apply(
            then["spec"]!.AsObject(),
            now["spec"]!.AsObject(),
            [.. SettingsKeptOnRestore.Revocable, .. SettingsKeptOnRestore.OfNodes, .. ofEndpoint]
        );
    }

    /// <summary>
    /// Validates the spec that the restore would produce. Restored settings may conflict with those that stay, such as the version.
    /// </summary>
    public static IReadOnlyList<ConfigProblem> Problems(
        ReadOnlySpan<byte> present,
        ReadOnlySpan<byte> backup,
        RestoreVersionRollback? versions = null
    )
    {
        var stored = Parse(present);
        stored["spec"] = Spec(stored, Parse(backup));
        versions?.ApplyTo(stored);
        return SpecRules.Check(EffectiveSpec.Of(stored.Deserialize(ApiJson.Default.ControlPlane)!).Spec, running: [], kubelets: []);
    }

    private static string? EndpointOf(JsonObject stored) =>
        (string?)(stored["status"]?["endpoint"] ?? stored["spec"]!["controlPlaneEndpoint"]);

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
