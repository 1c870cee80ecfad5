using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until the agent has applied revision 1, the same way as any later revision. The node's etcd member joins the temporary one, and
/// the running API server switches to it.
/// </summary>
public sealed class RevisionPhase(Installation installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public string Name => PhaseNames.Revision;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        installation
            .Wait(ComponentNames.Agent, ComponentNames.Operator)
            .UntilAsync(
                $"the agent to apply revision {installation.Revision.Number}",
                Limit,
                async token => RevisionProgress.Missing(await installation.NodeObjectAsync(token)),
                progress.Report,
                "Check `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
}
