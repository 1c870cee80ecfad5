using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates extraArgs: flags have no leading dashes, appear once, and are not among those that cpctl sets.</summary>
internal static class ExtraArgsRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        [
            .. Check("etcd", spec.Etcd.ExtraArgs, ReservedFlags.Etcd),
            .. Check("apiServer", spec.ApiServer.ExtraArgs, ReservedFlags.ApiServer),
            .. Check("controllerManager", spec.ControllerManager.ExtraArgs, ReservedFlags.ControllerManager),
            .. Check("scheduler", spec.Scheduler.ExtraArgs, ReservedFlags.Scheduler),
            .. Check("kubelet", spec.Kubelet?.ExtraArgs ?? new Dictionary<string, string>(), ReservedFlags.Kubelet),
            .. spec
                .ApiServer.ExtraArgs.Where(given => FlagName.Normalised(given.Key) == RuntimeConfigRules.Flag)
                .SelectMany(given => RuntimeConfigRules.Check(FieldOf("apiServer", given.Key), given.Value)),
        ];

    private static IEnumerable<ConfigProblem> Check(
        string component,
        IReadOnlyDictionary<string, string> extraArgs,
        IReadOnlyDictionary<string, string> owned
    )
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var flag in extraArgs.Keys)
        {
            var field = FieldOf(component, flag);
            var normalised = FlagName.Normalised(flag);
            if (flag.Length == 0 || flag[0] == '-' || !flag.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '-' or '_'))
            {
                yield return new ConfigProblem(
                    field,
                    $"\"{flag}\" is not the name of a flag",
                    "names are lower-case and written without leading dashes",
                    $"Write {flag.TrimStart('-').ToLowerInvariant()}: \"value\"."
                );
            }
            else if (owned.TryGetValue(normalised, out var setting) && !OpensEtcdMetrics(flag, extraArgs[flag]))
            {
                var remedy = setting.Length == 0 ? "Remove it." : $"Set {setting} instead.";
                yield return new ConfigProblem(
                    field,
                    $"--{normalised} is set by cpctl",
                    "another value would break how cpctl replaces, renews or secures this component",
                    remedy
                );
            }
            else if (!seen.Add(normalised))
            {
                yield return new ConfigProblem(
                    field,
                    $"--{normalised} is given twice",
                    "the component treats - and _ in flag names as the same",
                    "Keep one of them."
                );
            }
        }
    }

    /// <summary>Whether a flag makes etcd serve metrics on all addresses, and so also on the address that its probes use.</summary>
    private static bool OpensEtcdMetrics(string flag, string value) =>
        flag == "listen-metrics-urls" && (value is "http://0.0.0.0:2381" or "http://[::]:2381");

    private static string FieldOf(string component, string flag) =>
        FieldPath.Root.Field("spec").Field(component).Field("extraArgs").Field(flag).ToString();
}
