using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that the ports of the node's components and of bootstrap's temporary etcd are free. The check is skipped when an interrupted
/// command resumes, because cpctl's pods already listen on them.
/// </summary>
internal static class PortsCheck
{
    public static PreflightCheck Definition { get; } =
        new("ports", Severity.Error, "the [ports](ports.md) of the node's components are free", Run)
        {
            AppliesTo = subject => !subject.IsResumed,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        // Count only ports found in two scans: if a crash-looping kubelet exits mid-scan, its port is not recognized as the kubelet's.
        var (first, second) = (Taken(machine.Host), Taken(machine.Host));
        var taken = first.IntersectBy(second.Select(port => port.Port), port => port.Port).ToDictionary(port => port.Port);
        return from need in ComponentPorts.All
            where need.IsOnWorkers || !subject.IsWorker
            where taken.ContainsKey(need.Number)
            let owner = taken[need.Number].Owner ?? "an unknown process"
            select Finding.Error(
                $"port {need.Number} (for {need.Use}) is in use by {owner}",
                $"Stop {owner}, or configure another port for it."
            );
    }

    /// <summary>The listening ports, except a kubelet's: RunningKubeletCheck decides whether a running kubelet is a problem.</summary>
    private static List<ListeningPort> Taken(IHost host)
    {
        var kubelets = host.FindProcesses("kubelet");
        return [.. host.ListeningPorts().Where(port => !kubelets.Any(port.IsOwnedBy))];
    }
}
