namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Stops <c>--runtime-config</c> from disabling an API that cpctl, authentication or authorization depends on. Without Leases, for example,
/// no operator could become leader again to roll out the fix.
/// </summary>
internal static class RuntimeConfigRules
{
    public const string Flag = "runtime-config";

    /// <summary>The required API groups, with the versions that cpctl and the components of the supported releases use.</summary>
    private static readonly Dictionary<string, string[]> Needed = new(StringComparer.Ordinal)
    {
        ["api"] = ["v1"],
        ["coordination.k8s.io"] = ["v1"],
        ["rbac.authorization.k8s.io"] = ["v1"],
        ["certificates.k8s.io"] = ["v1"],
        ["apiextensions.k8s.io"] = ["v1"],
        ["apiregistration.k8s.io"] = ["v1"],
        ["authentication.k8s.io"] = ["v1"],
        ["authorization.k8s.io"] = ["v1"],
        ["discovery.k8s.io"] = ["v1", "v1beta1"],
    };

    /// <summary>The keys of --runtime-config that disable many APIs at once, including stable ones.</summary>
    private static readonly string[] Sweeping = ["api/all", "api/ga", "api/legacy", "v1"];

    /// <summary>The strings that Go's strconv.ParseBool reads as false.</summary>
    private static readonly string[] False = ["0", "f", "F", "false", "FALSE", "False"];

    public static IEnumerable<ConfigProblem> Check(string field, string value) =>
        value
            .Split(',')
            .Select(entry => entry.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(entry => entry is [var key, var setting] && False.Contains(setting, StringComparer.Ordinal) && IsNeeded(key))
            .Take(1)
            .Select(entry => new ConfigProblem(
                field,
                $"disables {entry[0]}",
                "cpctl and the cluster's own components need this API: no operator could lead or apply a change",
                $"Remove {entry[0]} from it."
            ));

    private static bool IsNeeded(string key) =>
        Sweeping.Contains(key, StringComparer.Ordinal)
        || (
            key.Split('/') is [var group, .. var rest]
            && Needed.TryGetValue(group, out var versions)
            && (rest is [] || versions.Contains(rest[0], StringComparer.Ordinal))
        );
}
