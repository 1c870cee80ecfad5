using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until the agent has applied the cluster's first revision (its static pod manifests and configuration). Meanwhile the node's
/// permanent etcd member joins bootstrap's temporary member, and the API server switches to the permanent one.
/// </summary>
public sealed class WaitForFirstRevisionPhase(InstallContext installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public string Name => PhaseNames.Revision;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        installation
            .Wait(ComponentNames.Agent, ComponentNames.Operator)
            .UntilAsync(
                $"the agent to apply revision {installation.Revision.Number}",
                Limit,
                async token => FirstRevisionProgressDescriber.Missing(await installation.NodeObjectAsync(token)),
                progress.Report,
                "Check `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
}
