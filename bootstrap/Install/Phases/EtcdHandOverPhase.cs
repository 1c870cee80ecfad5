using Cpctl.Agent.Etcd;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until bootstrap's temporary etcd member has been removed, clears its leftovers from the node, and waits until the operator reports
/// the node's permanent member. If this process dies, the operator removes the member and the agent cleans up.
/// </summary>
public sealed class EtcdHandOverPhase(InstallContext installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.HandOver;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var remains = new TemporaryEtcdCleaner(installation.Paths, installation.Identity, installation.Cri, installation.Time);
        await installation
            .Wait(ComponentNames.Operator)
            .UntilAsync(
                "the temporary etcd member to leave",
                Limit,
                token => MissingAsync(remains, token),
                progress.Report,
                "It is removed as soon as the node's own member serves. "
                    + "Check the operator's log and `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
        await installation
            .Wait(ComponentNames.Operator)
            .UntilAsync(
                "the operator to manage etcd",
                Limit,
                ApiProbe.Tolerant(UnreportedAsync),
                progress.Report,
                "Check the operator's log and `cpctl status`, then run the same command again to continue.",
                cancellationToken
            );
    }

    private async Task<string?> UnreportedAsync(CancellationToken cancellationToken)
    {
        var cluster = await installation.Api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        return cluster.Status?.Etcd?.Members.Any(member => member.Name == installation.Node.Name && !member.IsLearner) == true
            ? null
            : "the operator has not reported this node's etcd member yet";
    }

    private static async Task<string?> MissingAsync(TemporaryEtcdCleaner remains, CancellationToken cancellationToken)
    {
        try
        {
            return await remains.RemoveAsync(cancellationToken) ? null : "the temporary member has not been removed yet";
        }
        catch (CriException e)
        {
            return e.Message;
        }
    }
}
