using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Fixes;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Warns when NetworkManager may manage pod interfaces, as on RHEL and its relatives. Pods then lose their network some time after they
/// have started.
/// </summary>
internal static class NetworkManagerCheck
{
    public static PreflightCheck Definition { get; } =
        new("network-manager", Severity.Warning, "NetworkManager, if it runs, leaves the interfaces of pods to the network plugin", Run)
        {
            Fix = "tells it to (`/etc/NetworkManager/conf.d/cpctl.conf`)",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        NetworkManagerConfig.IsMissing(subject.Paths, machine.Host)
            ?
            [
                Finding.Warning(
                    "NetworkManager may change the interfaces of pods, which then lose their network",
                    $"Write these lines into {NetworkManagerConfig.Path}, and run `systemctl reload NetworkManager`: "
                        + string.Join(", ", NetworkManagerConfig.Lines)
                ),
            ]
            : [];
}
