using Cpctl.Agent.Planning;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Reports that the agent has crashed repeatedly. The local endpoint is closed while no agent runs, and Kubernetes' clients wait longer
/// after each refusal. So the node can lag although every component is healthy again.
/// </summary>
internal static class OwnCrashReporter
{
    private const string Activity = "serving the local endpoint";

    /// <summary>
    /// client-go resets its back-off after this time without a failure. It is also the longest lag: up to a minute before a client watches
    /// again, and another before it lists, if its API server has restarted meanwhile.
    /// </summary>
    private static readonly TimeSpan BackOffLifetime = TimeSpan.FromMinutes(2);

    public static async Task ReportAsync(NodeObservation node, ICri cri, FailureTracker failures, CancellationToken cancellationToken)
    {
        // A start after a reboot is not reported: it has a new sandbox, and the clients have restarted too. The uptime ends the report
        // if the clock was set back.
        if (
            node.Pods.FirstOrDefault(run => run.PodName == node.SelfPodName && run.IsRunning)
                is { Restarts: > 1, HasKeptSandbox: true, LastExit: { } exit } self
            && node.ObservedAt - self.RunningSince < BackOffLifetime
            && node.AgentUptime < BackOffLifetime
            && await cri.TryGetContainerAsync(exit.ContainerId, cancellationToken) is { ExitCode: not 0 } end
            && end.FinishedAt - end.StartedAt < BackOffLifetime
        )
        {
            failures.ReportNow(
                Activity,
                $"the agent has restarted again, after exit code {end.ExitCode}; the kubelet and kube-proxy can lag for two minutes",
                "If this lasts, check the node's memory and the agent's previous log.",
                BackOffLifetime - node.AgentUptime
            );
        }
        else
        {
            failures.Succeeded(Activity);
        }
    }
}
