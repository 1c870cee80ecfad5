using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that NO_PROXY excludes the cluster's addresses. Otherwise kubectl and the control plane's components send cluster traffic to the
/// proxy.
/// </summary>
internal static class NoProxySettingCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "proxy",
            Severity.Warning,
            "if a proxy is set in the environment or in `extraEnv`, `NO_PROXY` excludes the cluster's addresses",
            Run
        );

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        if (subject.Spec is not { } spec)
            return [];
        (string Where, Func<string, string?> Variable)[] places =
        [
            ("the environment", machine.Host.Variable),
            ("spec.apiServer.extraEnv", spec.ApiServer.ExtraEnv.GetValueOrDefault),
            ("spec.controllerManager.extraEnv", spec.ControllerManager.ExtraEnv.GetValueOrDefault),
            ("spec.scheduler.extraEnv", spec.Scheduler.ExtraEnv.GetValueOrDefault),
        ];
        return places.Select(place => Judge(place.Where, place.Variable, spec, subject.NodeIp)).OfType<Finding>();
    }

    private static Finding? Judge(string where, Func<string, string?> variable, ControlPlaneSpec spec, string nodeIp)
    {
        if (NoProxyEntries.FindProxy(variable) is not { } proxy)
            return null;
        var present = NoProxyEntries.Present(variable);
        var missing = NoProxyEntries.Missing(present, spec, nodeIp);
        return missing.Count == 0
            ? null
            : Finding.Warning(
                $"{where} sets {proxy}, and NO_PROXY does not exclude {string.Join(", ", missing)}: "
                    + "requests to the cluster would go to the proxy",
                $"Set NO_PROXY={string.Join(',', present.Concat(missing))}"
            );
    }
}
