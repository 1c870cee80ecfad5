using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Firewalls;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that firewalld or ufw, if active, allows the cluster's traffic. Hand-written nftables rules are not evaluated.</summary>
public static class FirewallCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "firewall",
            Severity.Warning,
            "firewalld or ufw, if one is active, allows the [ports](ports.md) that other machines connect to, and the traffic of pods",
            RunAsync
        )
        {
            Fix = "[adds rules](#firewalls)",
            IsForAdoption = true,
        };

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token) =>
        [.. (await FirewallChange.FindAsync(subject, machine.Host, token)).Select(change => change.Finding)];
}
