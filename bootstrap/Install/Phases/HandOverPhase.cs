using Cpctl.Agent.Etcd;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until the operator has removed bootstrap's temporary etcd member, then clears that member's leftovers from the node. The operator
/// first verifies that etcd accepts writes without the member. If this process dies, the agent cleans up instead.
/// </summary>
public sealed class HandOverPhase(Installation installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.HandOver;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var remains = new BootstrapLeftovers(installation.Paths, installation.Identity, installation.Cri, installation.Time);
        return installation
            .Wait(ComponentNames.Operator)
            .UntilAsync(
                "the temporary etcd member to leave",
                Limit,
                token => MissingAsync(remains, token),
                progress.Report,
                "The operator removes it as soon as the node's own member serves. "
                    + "Check the operator's log and `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
    }

    private static async Task<string?> MissingAsync(BootstrapLeftovers remains, CancellationToken cancellationToken)
    {
        try
        {
            return await remains.RemoveAsync(cancellationToken) ? null : "the operator has not removed the temporary member yet";
        }
        catch (CriException e)
        {
            return e.Message;
        }
    }
}
