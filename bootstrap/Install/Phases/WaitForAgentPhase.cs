using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal.Phases;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Waits for the first status report of this node's agent, which manages the node from then on.</summary>
public sealed class WaitForAgentPhase(InstallContext installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public string Name => PhaseNames.Agent;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var podName = StaticPod.Agent.PodName(installation.Revision.ComponentRevisions[ComponentNames.Agent]);
        await installation
            .Wait(ComponentNames.Agent)
            .UntilAsync(
                "the agent to report",
                Limit,
                async token =>
                    await installation.NodeObjectAsync(token) is { Status.AgentVersion: not null }
                        ? null
                        : await installation.Pods.DescribeAsync(podName, token),
                progress.Report,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
    }
}
