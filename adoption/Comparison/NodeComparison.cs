using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.Adoption.Comparison;

/// <summary>Compares a node's behavior before a change with its predicted and its actual behavior after the change. Pure.</summary>
internal static partial class NodeComparison
{
    /// <summary>The lists whose order has an effect.</summary>
    private static readonly string[] Ordered =
    [
        "authorization-mode",
        "kubelet-preferred-address-types",
        "service-account-issuer",
        "service-cluster-ip-range",
        "clusterDNS",
    ];

    /// <summary>Lists the differences that a plan shows.</summary>
    public static IReadOnlyList<NodeDifference> Expected(NodeBehavior before, NodeBehavior predicted) =>
        [.. Changed(before, predicted).Select(key => Difference(key, before, predicted))];

    /// <summary>Returns the keys of a plan's differences, with a placeholder for the node's IP so that they match other nodes.</summary>
    public static IReadOnlyList<string> Items(IEnumerable<NodeDifference> shown, string ip) => [.. shown.Select(one => Key(one, ip))];

    /// <summary>Describes the values that another node would lose or change, and that the first node's plan does not show.</summary>
    /// <param name="shown">The plan's <see cref="Items"/>.</param>
    /// <param name="nodes">Control-plane node names and addresses to ignore: installers list them all in every certificate.</param>
    public static IEnumerable<string> Beyond(
        IEnumerable<NodeDifference> expected,
        string ip,
        IReadOnlyList<string> shown,
        IReadOnlyList<string> nodes
    ) =>
        from one in expected
        where one.Before is not null && !shown.Contains(Key(one, ip), StringComparer.Ordinal)
        where !nodes.Contains(one.Name, StringComparer.Ordinal)
        select $"{one}, which the plan does not show";

    /// <summary>Describes each item that has neither its earlier nor its predicted value.</summary>
    public static IReadOnlyList<string> Unexpected(NodeBehavior before, NodeBehavior predicted, NodeBehavior after) =>
        [
            .. from key in Changed(before, after)
            let planned = predicted.Values.GetValueOrDefault(key)
            where !IsOpen(planned) && !IsSame(key, predicted, after)
            let plan = IsSame(key, before, predicted) ? "" : $" (planned: {Difference(key, before, predicted).After ?? "absent"})"
            select $"{Difference(key, before, after)}{plan}",
        ];

    /// <summary>Whether a value is unpredictable: a kubelet default, or a flag with a $(VARIABLE) that the kubelet expands.</summary>
    private static bool IsOpen(string? value) => value == NodePrediction.Default || value?.Contains("$(", StringComparison.Ordinal) == true;

    private static string Key(NodeDifference one, string ip) =>
        NodeBehavior.Key(one.Component, one.Kind, one.Name.Replace(ip, "NODE", StringComparison.Ordinal));

    private static IEnumerable<string> Changed(NodeBehavior one, NodeBehavior other) =>
        one
            .Values.Keys.Union(other.Values.Keys, StringComparer.Ordinal)
            .Where(key => !IsSame(key, one, other))
            .Order(StringComparer.Ordinal);

    private static NodeDifference Difference(string key, NodeBehavior before, NodeBehavior after)
    {
        var parts = key.Split(' ', 3);
        return new(parts[0], parts[1], parts[2], Shown(before), Shown(after));

        string? Shown(NodeBehavior node) =>
            node.Values.TryGetValue(key, out var value) && value != NodeBehavior.Present && SensitiveValues.Is(parts[2], value)
                ? SensitiveValues.Hidden
                : value;
    }

    private static bool IsSame(string key, NodeBehavior one, NodeBehavior other) => Normal(key, one) == Normal(key, other);

    /// <summary>Normalizes a value, so that values with the same effect compare equal.</summary>
    private static string? Normal(string key, NodeBehavior node)
    {
        var (parts, value) = (key.Split(' ', 3), node.Values.GetValueOrDefault(key));

        // The kubelet's /configz omits most fields that are false or zero. A feature gate that is off differs from one that is not named.
        var isOmitted = parts[1] == NodeDifference.Setting && !parts[2].StartsWith("featureGates.", StringComparison.Ordinal);
        if (value is null || (isOmitted && value is "false" or "0"))
            return null;

        var items = value.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Select(Item);
        return string.Join(',', Ordered.Contains(parts[2], StringComparer.Ordinal) ? items : items.Order(StringComparer.Ordinal));
    }

    private static string Item(string item) =>
        decimal.TryParse(item, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? number.ToString("G29", CultureInfo.InvariantCulture)
        : GoDuration.TryParse(item, out var duration) ? duration.ToString("c", CultureInfo.InvariantCulture)
        : bool.TryParse(item.Split('=')[^1], out _) ? item.ToLowerInvariant()
        : RevisionOrScheme().Replace(item, "").Replace("/var/run/", "/run/", StringComparison.Ordinal);

    /// <summary>Matches the revision in the name of a component's directory, and the scheme of a socket.</summary>
    [GeneratedRegex(@"-r[0-9]+(?=/)|^unix://", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex RevisionOrScheme();
}
