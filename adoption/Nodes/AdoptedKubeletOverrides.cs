using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Recovery.Restore;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Nodes;

/// <summary>How an adopted node keeps the kubelet settings in which it differs from spec.kubelet. Pure.</summary>
/// <param name="Pool">The settings of the node's NodePool; empty if the node needs none.</param>
/// <param name="Changed">The fields that change despite the NodePool: the user has set them, or a pool can't unset them.</param>
/// <param name="Losses">The changes that the user has not asked for.</param>
internal sealed record AdoptedKubeletOverrides(JsonObject Pool, IReadOnlyList<string> Changed, IReadOnlyList<string> Losses)
{
    /// <param name="chosen">The settings in the node's files and flags.</param>
    public static AdoptedKubeletOverrides Of(JsonObject chosen, NodeTask task)
    {
        var (own, shared) = (WithPlaceholders(chosen, task.Node), task.Fields["kubelet"] as JsonObject ?? []);
        var derived = task.DerivedKubelet ?? shared;
        var pool = new JsonObject();
        List<string> changed = [];
        List<string> losses = [.. Unread(chosen, task.RunningKubelet)];
        foreach (var name in own.Concat(shared).Select(field => field.Key).Distinct(StringComparer.Ordinal))
        {
            var now = own[name] ?? Default(name, shared[name], task.RunningKubelet);
            if (name == "source" || JsonNode.DeepEquals(now, shared[name]))
                continue;

            // A NodePool must not override a value that the user has set, with --patch or by a later edit of the ControlPlane.
            var isPatched = !JsonNode.DeepEquals(derived[name], shared[name]);
            if (!isPatched && now is not null)
                pool[name] = now.DeepClone();
            var next = SpecPatch.Merge(shared, pool)[name];
            if (JsonNode.DeepEquals(now, next))
                continue;

            changed.Add(name);
            if (!isPatched || !JsonNode.DeepEquals(own[name], derived[name]))
                losses.AddRange(RestorePatch.Differences(Spec(name, now), Spec(name, next)));
        }

        return new(pool, changed, losses);
    }

    /// <summary>Replaces the node's address and name with placeholders, so that nodes that differ only in these share a pool.</summary>
    public static JsonObject WithPlaceholders(JsonObject settings, NodeTaskTarget node)
    {
        var general = settings.DeepClone().AsObject();
        if (general["address"]?.ToString() == node.Ip)
            general["address"] = NodePlaceholders.NodeIp;
        if (general["providerID"]?.ToString() is { } id && id.EndsWith($"/{node.Name}", StringComparison.Ordinal))
            general["providerID"] = id[..^node.Name.Length] + NodePlaceholders.NodeName;
        return general;
    }

    /// <summary>Finds the value with which the kubelet runs for a field that the node does not set; null if that is unknown.</summary>
    private static JsonNode? Default(string name, JsonNode? shared, JsonObject? running) =>
        (running?[name], shared) switch
        {
            (JsonObject whole, JsonObject part) when JsonNode.DeepEquals(SpecPatch.Merge(whole, part), whole) => part,
            ({ } value, _) => value,
            _ when running is null || KubeletSettings.IsOfOneNode(name, shared) => null,

            // /configz omits the fields that are false or zero.
            _ => shared?.GetValueKind() switch
            {
                JsonValueKind.True or JsonValueKind.False => StrictJson.Parse("false"),
                JsonValueKind.Number => StrictJson.Parse("0"),
                _ => null,
            },
        };

    /// <summary>Describes numeric and boolean settings edited after the kubelet started. Skips 0, which selects a default.</summary>
    private static IEnumerable<string> Unread(JsonObject chosen, JsonObject? running) =>
        from field in chosen
        let used = running?[field.Key]
        where used?.GetValueKind() is JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False
        where $"{field.Value}" != "0" && !JsonNode.DeepEquals(used, field.Value)
        select $"the kubelet runs with {field.Key} {used}, but its files say {field.Value}: restart it, or correct them";

    private static JsonObject Spec(string name, JsonNode? value) => new() { ["kubelet"] = new JsonObject { [name] = value?.DeepClone() } };
}
