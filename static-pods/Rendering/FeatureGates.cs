using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Renders the spec's feature gates. They apply to all four Kubernetes components, because a feature that only some of them enable does not
/// work.
/// </summary>
internal static class FeatureGates
{
    public static IEnumerable<KeyValuePair<string, bool>> Ordered(ControlPlaneSpec spec) =>
        spec.ApiServer.FeatureGates.OrderBy(gate => gate.Key, StringComparer.Ordinal);

    /// <summary>Adds --feature-gates and, during an upgrade trial, --emulated-version, which sets the gates' defaults.</summary>
    public static void AddTo(FlagSet flags, ControlPlaneSpec spec)
    {
        if (spec.EmulatedVersion is { } emulated)
            flags["emulated-version"] = emulated;
        if (spec.ApiServer.FeatureGates.Count > 0)
            flags["feature-gates"] = string.Join(',', Ordered(spec).Select(gate => $"{gate.Key}={(gate.Value ? "true" : "false")}"));
    }
}
