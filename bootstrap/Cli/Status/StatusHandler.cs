using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Cli.Terminal;
using Cpctl.StaticPods.Agent.LocalApi;
using Cpctl.StaticPods.Rollouts;
using Cpctl.StaticPods.Status;

namespace Cpctl.Cli.Status;

/// <summary><c>cpctl status</c>: asks the API, else this node's agent.</summary>
internal sealed class StatusHandler(CliServices services, string? kubeconfig)
{
    public async Task<int> RunAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var report = await new ApiOrAgent(services, kubeconfig).AskAsync(
            api => FromApiAsync(api, cancellationToken),
            StatusAssessment.OfNode,
            cancellationToken
        );
        if (format == OutputFormat.Table)
            StatusTable.Write(services.Console.Out, report);
        else
            ResultWriter.Write(services.Console.Out, format, JsonSerializer.SerializeToNode(report, StatusJson.Default.StatusReport)!);
        return (int)(report.Health == Health.Healthy ? ExitCode.Done : ExitCode.Failed);
    }

    private async Task<StatusReport> FromApiAsync(KubernetesClient api, CancellationToken cancellationToken)
    {
        var controlPlane = await new RolloutObjects(api).ControlPlaneAsync(cancellationToken);
        var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        var silence = await new RenewalCheck(api, services.Console, services.Time).ProblemAsync(controlPlane, cancellationToken);
        return StatusAssessment.OfCluster(controlPlane, nodes, services.Time.GetUtcNow(), silence, await LocalAsync(cancellationToken));
    }

    /// <summary>
    /// This node's own agent knows what the API could not be told; none is asked about a cluster that a kubeconfig names.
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
