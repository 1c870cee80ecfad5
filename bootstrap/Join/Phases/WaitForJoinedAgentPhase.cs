using Cpctl.Agent.LocalApi;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Waits until a worker's agent answers, or a control-plane node's agent has reported to the API. The agent manages the node from then on.
/// </summary>
internal sealed class WaitForJoinedAgentPhase(JoinContext joining) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => JoinPhaseNames.Agent;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        joining
            .Wait(ComponentNames.Agent)
            .UntilAsync(
                "the agent to report",
                Limit,
                joining.IsWorker ? LocalAsync : ApiProbe.Tolerant(ReportedAsync),
                progress.Report,
                "Correct the problem that is shown, then run the same command again.",
                cancellationToken
            );

    private Task<string> PodAsync(CancellationToken cancellationToken) =>
        joining.Pods.DescribeAsync(
            StaticPodManifestDirectory
                .Files(joining.Paths)
                .Select(file => Path.GetFileNameWithoutExtension(file))
                .LastOrDefault(pod => pod.StartsWith(ComponentNames.Agent, StringComparison.Ordinal), ComponentNames.Agent),
            cancellationToken
        );

    private async Task<string?> LocalAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var agent = new AgentSocketClient(joining.Paths);
            await agent.StatusAsync(cancellationToken);
            return null;
        }
        catch (Cpctl.Api.Contract.CpctlException)
        {
            return await PodAsync(cancellationToken);
        }
    }

    private async Task<string?> ReportedAsync(CancellationToken cancellationToken)
    {
        var node = await joining.Api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, joining.Input.Node.Name, cancellationToken);
        return node?.Status?.AgentVersion is null ? await PodAsync(cancellationToken) : null;
    }
}
