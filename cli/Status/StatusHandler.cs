using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Etcd;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.Recovery.Inspection;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Status;

/// <summary><c>cpctl status</c>: reads the status from the API, or from this node's agent when the API does not answer.</summary>
internal sealed class StatusHandler(CliServices services, ClusterTarget kubeconfig)
{
    public async Task<int> RunAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        // Most of the time is spent initializing TLS and JSON for each kind of request, so run the requests in parallel.
        var local = Task.Run(() => LocalAsync(cancellationToken), cancellationToken);
        var report = await new ApiOrLocalAgentReader(services, kubeconfig).QueryAsync(
            api => FromApiAsync(api, local, cancellationToken),
            StatusReportBuilder.OfNode,
            cancellationToken
        );
        if ((await local)?.Etcd?.Alarms.Any(alarm => alarm.Kind is nameof(EtcdAlarmKind.NoSpace)) == true)
        {
            report = report with
            {
                Health = ClusterHealthState.Degraded,
                Problems = [await WriterAsync(cancellationToken), .. report.Problems],
            };
        }
        services.Console.WriteResult(format, report, StatusReportWriter.Write, ResultJson.Default.StatusReport);
        return (int)(report.Health == ClusterHealthState.Healthy ? ExitCode.Done : ExitCode.Failed);
    }

    /// <summary>Describes a full etcd database and its largest writer. Reads etcd itself, as the operator can't write a status.</summary>
    private async Task<string> WriterAsync(CancellationToken cancellationToken)
    {
        const string full = "etcd's database has reached its quota";
        const string remedy = "(run `cpctl etcd usage`; `cpctl etcd make-room` lets you stop the writer)";
        try
        {
            var usage = await EtcdUsageReader.OfClusterAsync(services, _ => { }, cancellationToken);
            return usage.Top is { } top ? $"{full}; its largest writer is {EtcdUsageFormatter.Of(top)} {remedy}" : $"{full} {remedy}";
        }
        catch (CpctlException e)
        {
            return $"{full}; its writer is unknown, because {e.What} {remedy}";
        }
    }

    private async Task<StatusReport> FromApiAsync(KubernetesClient api, Task<NodeReport?> local, CancellationToken cancellationToken)
    {
        var nodes = Task.Run(() => api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken), cancellationToken);
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        var isFresh = OperatorHeartbeat.OfStatus(controlPlane).IsFresh(services.Time.GetUtcNow());
        var silence = await new StaleStatusGuard(api, services.Console, services.Time).ProblemAsync(controlPlane, cancellationToken);

        // If the command waited seconds for the operator to update the status, fetch the agent's report again.
        var own = isFresh ? await local : await LocalAsync(cancellationToken);
        return StatusReportBuilder.OfCluster(controlPlane, await nodes, services.Time.GetUtcNow(), silence, own);
    }

    /// <summary>
    /// Fetches the local agent's report, which may hold state that the agent could not write to the API. Null when the agent does not
    /// answer or the command uses another kubeconfig than this node's.
    /// </summary>
    private async Task<NodeReport?> LocalAsync(CancellationToken cancellationToken)
    {
        if (!ClusterConnection.IsOwn(services, kubeconfig) || !Path.Exists(services.Paths.AgentSocket))
            return null;
        try
        {
            using var agent = new AgentSocketClient(services.Paths);
            return await agent.StatusAsync(cancellationToken);
        }
        catch (CpctlException)
        {
            return null;
        }
    }
}
