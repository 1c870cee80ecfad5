using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Machines.Pools;

/// <summary>
/// Computes the patches that give a Node its pool's labels and taints. Each is recorded from before it is added until after it is removed,
/// so an interrupted operator leaves none untracked. The ControlPlaneNode has the record, as the kubelet may edit its Node. Pure.
/// </summary>
/// <param name="Labels">The pool's labels; empty without a pool.</param>
/// <param name="Taints">The pool's taints; empty if there is no pool, like <paramref name="Labels"/>.</param>
internal sealed record PoolLabelsAndTaints(IReadOnlyDictionary<string, string> Labels, IReadOnlyList<Taint> Taints)
{
    public static PoolLabelsAndTaints None { get; } = new(new Dictionary<string, string>(), []);

    public static PoolLabelsAndTaints Of(NodePoolSpec pool) =>
        new(
            pool.Labels,
            [
                .. pool.Taints.Select(taint => new Taint
                {
                    Key = taint.Key,
                    Value = taint.Value,
                    Effect = taint.Effect,
                }),
            ]
        );

    /// <summary>Identifies a taint by its key and effect, which are unique on a Node.</summary>
    public static string IdOf(Taint taint) => $"{taint.Key}:{taint.Effect}";

    /// <summary>
    /// The ControlPlaneNode patch to apply before the Node changes. It records both the old and the new labels and taints as owned by the
    /// pool. Null if they are already recorded.
    /// </summary>
    public JsonObject? Before(ControlPlaneNodeSpec noted) =>
        Note(
            noted,
            Labels.Keys.Union(noted.PoolLabels ?? [], StringComparer.Ordinal),
            Taints.Select(IdOf).Union(noted.PoolTaints ?? [], StringComparer.Ordinal)
        );

    /// <summary>
    /// The ControlPlaneNode patch to apply after the Node has changed. It records only the desired labels and taints as owned by the pool.
    /// Null if they are already recorded.
    /// </summary>
    public JsonObject? After(ControlPlaneNodeSpec noted) => Note(noted, Labels.Keys, Taints.Select(IdOf));

    /// <summary>The patch for the Node; null when it is up to date. Labels and taints that the pool does not own are kept.</summary>
    public JsonObject? On(KubeNode node, ControlPlaneNodeSpec noted)
    {
        var present = node.Metadata.Labels ?? new Dictionary<string, string>();
        var labels = new JsonObject();
        foreach (var (key, value) in Labels.Where(label => present.GetValueOrDefault(label.Key) != label.Value))
            labels[key] = value;
        foreach (var key in (noted.PoolLabels ?? []).Where(key => !Labels.ContainsKey(key) && present.ContainsKey(key)))
            labels[key] = null;

        var before = node.Spec?.Taints ?? [];
        var own = Taints.Select(IdOf).Union(noted.PoolTaints ?? [], StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal);
        Taint[] taints =
        [
            .. before.Where(taint => !own.Contains(IdOf(taint))),
            .. Taints.Select(taint => before.FirstOrDefault(same => Text(same) == Text(taint)) ?? taint),
        ];
        var areSame = taints.Select(Text).ToHashSet(StringComparer.Ordinal).SetEquals(before.Select(Text));
        if (labels.Count == 0 && areSame)
            return null;

        // The list of taints is replaced as a whole, so the resourceVersion guards against concurrent changes.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = node.Metadata.ResourceVersion, ["labels"] = labels },
        };
        var list = new JsonArray([.. taints.Select(taint => JsonSerializer.SerializeToNode(taint, ApiJson.Default.Taint))]);
        if (!areSame)
            patch["spec"] = new JsonObject { ["taints"] = list };
        return patch;
    }

    /// <summary>The Node's current labels and taints that the patch from <see cref="On"/> may change, saved for a rollback.</summary>
    public PoolLabelsAndTaints Replaced(KubeNode node, ControlPlaneNodeSpec noted) =>
        new(
            (node.Metadata.Labels ?? None.Labels)
                .IntersectBy(Labels.Keys.Concat(noted.PoolLabels ?? []), label => label.Key, StringComparer.Ordinal)
                .ToDictionary(StringComparer.Ordinal),
            [.. (node.Spec?.Taints ?? []).IntersectBy(Taints.Select(IdOf).Concat(noted.PoolTaints ?? []), IdOf, StringComparer.Ordinal)]
        );

    private static string Text(Taint taint) => $"{IdOf(taint)}={taint.Value}";

    private static JsonObject? Note(ControlPlaneNodeSpec noted, IEnumerable<string> labels, IEnumerable<string> taints)
    {
        var (keys, ids) = (labels.Order(StringComparer.Ordinal).ToArray(), taints.Order(StringComparer.Ordinal).ToArray());
        return
            keys.SequenceEqual(noted.PoolLabels ?? [], StringComparer.Ordinal)
            && ids.SequenceEqual(noted.PoolTaints ?? [], StringComparer.Ordinal)
            ? null
            : new JsonObject
            {
                ["spec"] = new JsonObject { ["poolLabels"] = ListOf(keys), ["poolTaints"] = ListOf(ids) },
            };
    }

    private static JsonArray? ListOf(string[] texts) => texts.Length == 0 ? null : new JsonArray([.. texts.Select(text => (JsonNode)text)]);
}
