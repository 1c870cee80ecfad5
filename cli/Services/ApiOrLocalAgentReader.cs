using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Cli.Services;

/// <summary>
/// Queries the API server about the cluster. If it does not answer, falls back to the local agent's report about this node.
/// </summary>
internal sealed class ApiOrLocalAgentReader(CliServices services, ClusterTarget kubeconfig)
{
    /// <param name="api">The query to run against the API.</param>
    /// <param name="agent">Builds the result from the agent's report and the reason why the API did not answer.</param>
    /// <exception cref="CpctlException">
    /// Unreachable (4): neither answers. Bad input (2): no kubeconfig that can be used, and no agent.
    /// </exception>
    public Task<T> QueryAsync<T>(
        Func<KubernetesClient, Task<T>> api,
        Func<NodeReport, string, T> agent,
        CancellationToken cancellationToken
    ) => ApiErrorTranslator.ExplainAsync(() => AskBothAsync(api, agent, cancellationToken));

    private async Task<T> AskBothAsync<T>(
        Func<KubernetesClient, Task<T>> api,
        Func<NodeReport, string, T> agent,
        CancellationToken cancellationToken
    )
    {
        string fault;
        try
        {
            using var client = ClusterConnection.Open(services, kubeconfig);
            return await api(client);
        }
        catch (Exception e) when (TransientApiErrorClassifier.Is(e))
        {
            fault = ApiRejectionClassifier.Explain(e);
        }
        catch (CpctlException e) when (kubeconfig.IsDefault && Path.Exists(services.Paths.AgentSocket))
        {
            // Fall back to the agent: a worker has no kubeconfig with the necessary permissions, but its agent still answers.
            fault = e.Why;
        }

        return agent(await ReportAsync(fault, cancellationToken), fault);
    }

    private async Task<NodeReport> ReportAsync(string fault, CancellationToken cancellationToken)
    {
        try
        {
            using var agent = new AgentSocketClient(services.Paths);
            return await agent.StatusAsync(cancellationToken);
        }
        catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "neither the API nor this node's agent answers",
                $"API: {fault}\nagent: {e.Why}",
                "Run the command as root on a control-plane node, or specify a kubeconfig with --kubeconfig.",
                e
            );
        }
    }
}
