using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Host;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Every port the node's components listen on must be free, those of the temporary etcd included.</summary>
internal sealed class PortsCheck(IHost host) : IPreflightCheck
{
    public Task<IReadOnlyList<Finding>> CheckAsync(PreflightSubject subject, CancellationToken cancellationToken)
    {
        // An interrupted run's own pods hold these ports, which is as it should be.
        if (subject.IsResumed)
            return Task.FromResult<IReadOnlyList<Finding>>([]);

        // A package's kubelet starts and exits every few seconds, and its port may be seen without its process: look twice.
        var taken = Taken().IntersectBy(Taken().Select(port => port.Port), port => port.Port).ToDictionary(port => port.Port);
        var findings =
            from need in ComponentPorts.All
            where need.IsOnWorkers || !subject.IsWorker
            where taken.ContainsKey(need.Number)
            let owner = taken[need.Number].Owner ?? "an unknown process"
            select Finding.Problem(
                $"port {need.Number} (for {need.Use}) is in use by {owner}",
                $"Stop {owner}, or configure another port for it."
            );
        return Task.FromResult<IReadOnlyList<Finding>>([.. findings]);
    }

    /// <summary>RunningKubeletCheck decides whether a kubelet that runs already is in the way.</summary>
    private List<ListeningPort> Taken()
    {
        var kubelets = host.FindProcesses("kubelet");
        return [.. host.ListeningPorts().Where(port => !kubelets.Any(port.IsOwnedBy))];
    }
}
