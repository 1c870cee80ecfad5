using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract.Checks;
using Cpctl.Bootstrap.Preflight.Firewalls;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks the prerequisites of spec.podNetwork. Without them the Node would become Ready, but its pods would fail.</summary>
internal static class PodNetworkCheck
{
    public static PreflightCheck Definition { get; } =
        new(
            "pod-network",
            Severity.Error,
            "with `spec.podNetwork`, containerd finds the CNI reference plugins, and Docker does not block forwarding",
            RunAsync
        );

    private static async Task<IReadOnlyList<Finding>> RunAsync(PreflightInput subject, PreflightMachine machine, CancellationToken token)
    {
        List<Finding> findings = [];
        if (subject.Spec?.PodNetwork is null && !subject.HasVxlan)
            return findings;

        var folders = (await machine.Cri.SettingsAsync(token)).NetworkPluginDirectories;
        var missing = CniConfiguration
            .Plugins.Where(plugin => !folders.Any(folder => File.Exists(subject.Paths.At(Path.Combine(folder, plugin)))))
            .ToList();
        if (folders.Count > 0 && missing.Count > 0)
        {
            findings.Add(
                Finding.Error(
                    $"spec.podNetwork needs the CNI plugins {string.Join(", ", missing)} in {string.Join(" or ", folders)}",
                    "Install the package containernetworking-plugins, and copy them there from /usr/lib/cni or /usr/libexec/cni."
                )
            );
        }

        // Warn if Docker has set the FORWARD policy of iptables-legacy to DROP. The agent exempts pod traffic from such a policy, but can't
        // in iptables-legacy. Skip the warning if ufw is enabled, because ufw gets separate rules that allow pod traffic.
        if (
            machine.Host.FindProgram("dockerd") is not null
            && UfwRuleReader.Read(subject.Paths, null) is null
            && machine.Host.FindProgram("iptables") is { } iptables
            && (await machine.Host.FirstLineAsync(iptables, ["--version"], token))?.Contains("legacy", StringComparison.Ordinal) == true
            && await machine.Host.FirstLineAsync(iptables, ["-S", "FORWARD"], token) == "-P FORWARD DROP"
        )
        {
            findings.Add(
                Finding.Warning(
                    "Docker has set the policy of iptables-legacy's chain FORWARD to DROP, so pods can't reach each other",
                    "Run: iptables -P FORWARD ACCEPT && echo net.ipv4.ip_forward=1 > /etc/sysctl.d/50-forward.conf"
                )
            );
        }

        return findings;
    }
}
