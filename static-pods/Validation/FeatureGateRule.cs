using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Validation;

/// <summary>
/// Rejects feature gates that would keep a component from starting. kube-apiserver, kube-controller-manager and kube-scheduler are checked
/// against the spec's version, and each kubelet against its own.
/// </summary>
internal static class FeatureGateRule
{
    private const string Field = "spec.apiServer.featureGates";
    private const string Why = "a component that is given such a feature gate does not start";

    /// <summary>The feature gates that switch whole groups of gates; they exist in every release.</summary>
    private static readonly string[] Groups = ["AllAlpha", "AllBeta"];

    /// <param name="kubelets">The kubelets of all nodes.</param>
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec, IReadOnlyList<NodeKubeletInfo> kubelets)
    {
        if (ReleaseVersion.TryParse(spec.Version) is not { } version)
            return [];

        return spec
            .ApiServer.FeatureGates.Where(gate => !Groups.Contains(gate.Key, StringComparer.Ordinal))
            .OrderBy(gate => gate.Key, StringComparer.Ordinal)
            .Select(gate => Problem(gate.Key, gate.Value, version.Minor) ?? OfKubelets(gate.Key, gate.Value, version.Minor, kubelets))
            .OfType<ConfigProblem>();
    }

    private static ConfigProblem? Problem(string name, bool value, int minor) =>
        FeatureGateTable.Find(name) switch
        {
            // Accept an unknown feature gate if the Kubernetes release is newer than cpctl's table, because it may have the gate.
            null => minor > FeatureGateTable.LastCompleteMinor
                ? null
                : new($"{Field}.{name}", $"is not a feature gate of v1.{minor}", Why, Advice(name, minor)),
            var gate when minor < gate.First => new(
                $"{Field}.{name}",
                $"is a feature gate only from v1.{gate.First} on",
                Why,
                $"Remove it until the cluster runs v1.{gate.First}."
            ),
            var gate when !gate.IsIn(minor) => new(
                $"{Field}.{name}",
                $"v1.{gate.Last + 1} removed this feature gate",
                Why,
                "Remove it before you upgrade."
            ),
            var gate when !gate.Takes(value, minor) => new(
                $"{Field}.{name}",
                $"can only be {Text(gate.LockedValue)} from v1.{gate.LockedSince} on",
                Why,
                "Remove it, and check that your workloads do without the former behaviour."
            ),
            _ => null,
        };

    /// <summary>
    /// Checks a feature gate against the kubelets whose minor version differs from the spec's. A kubelet that is older than the gate would
    /// exit. A kubelet whose release has not locked the gate yet accepts either value.
    /// </summary>
    private static ConfigProblem? OfKubelets(string name, bool value, int minor, IReadOnlyList<NodeKubeletInfo> kubelets)
    {
        var refusing = kubelets
            .Where(kubelet =>
                ReleaseVersion.TryParse(kubelet.Version) is { } own && own.Minor != minor && Problem(name, value, own.Minor) is not null
            )
            .Select(kubelet => $"{kubelet.Node} ({kubelet.Version})")
            .Order(StringComparer.Ordinal)
            .ToArray();
        return refusing.Length == 0
            ? null
            : new(
                $"{Field}.{name}",
                $"the kubelet of {string.Join(", ", refusing)} does not take this feature gate",
                "kubelets get it as well, and would not start",
                "Upgrade the kubelet there first, or remove the feature gate."
            );
    }

    private static string Advice(string name, int minor) =>
        SpellingSuggestion.Closest(name, FeatureGateTable.All.Where(gate => gate.IsIn(minor)).Select(gate => gate.Name)) is { } close
            ? $"Did you mean {close}?"
            : "Remove it.";

    private static string Text(bool value) => value ? "true" : "false";
}
