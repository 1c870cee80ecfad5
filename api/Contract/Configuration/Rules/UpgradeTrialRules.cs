using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates spec.upgrade.trial. Rejects flags that could make the new release store data that the old one can't read.</summary>
internal static class UpgradeTrialRules
{
    private static readonly string[] Flags =
    [
        "emulated-version",
        "emulation-forward-compatible",
        "runtime-config-emulation-forward-compatible",
        "min-compatibility-version",
    ];

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        spec.Upgrade?.Trial is null && spec.TrialVersion() is null
            ? []
            :
            [
                .. new DurationFieldRule("spec.upgrade.trial.duration", spec.Upgrade?.Trial?.Duration ?? "").MustBe(
                    TimeSpan.FromSeconds(1),
                    TimeSpan.FromDays(90),
                    "kubelets and etcd get no upgrade during a trial"
                ),
                .. Check("apiServer", spec.ApiServer.ExtraArgs),
                .. Check("controllerManager", spec.ControllerManager.ExtraArgs),
                .. Check("scheduler", spec.Scheduler.ExtraArgs),
            ];

    private static IEnumerable<ConfigProblem> Check(string component, IReadOnlyDictionary<string, string> extraArgs) =>
        extraArgs
            .Keys.Where(flag => Flags.Contains(FlagName.Normalised(flag), StringComparer.Ordinal))
            .Select(flag => new ConfigProblem(
                $"spec.{component}.extraArgs.{flag}",
                "can't be combined with a trial",
                "an undo is safe only if cpctl decides what is emulated",
                "Remove the flag, or do without spec.upgrade.trial."
            ));
}
