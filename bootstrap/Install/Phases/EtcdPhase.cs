using Cpctl.Api.Node;
using Cpctl.Bootstrap.Sequence;
using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>Waits until the cluster's etcd serves: the temporary one, or, when the installation is past it, the node's own.</summary>
public sealed class EtcdPhase(Installation installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.Etcd;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Both are asked: the operator may take the temporary member out at any moment after the revision was applied, also while nobody
        // watches, and the record of the hand-over is written only after that.
        using var temporary = EtcdConnection.Connect(new Uri(TemporaryEtcd.ClientUrl(installation.Node)), installation.Paths);
        using var own = EtcdConnection.Connect(EtcdConnection.LocalUrl, installation.Paths);
        await installation
            .Wait(TemporaryEtcd.PodName, ComponentNames.Etcd)
            .UntilAsync(
                "etcd to serve",
                Limit,
                async token =>
                {
                    if (!installation.IsHandedOver && await EtcdConnection.FaultAsync(temporary.Member, token) is null)
                        return null;
                    if (await EtcdConnection.FaultAsync(own.Member, token) is null)
                        return null;
                    return installation.IsHandedOver
                        ? $"etcd at {EtcdConnection.LocalUrl} does not serve yet"
                        : await installation.Pods.DescribeAsync(TemporaryEtcd.PodName, token);
                },
                progress.Say,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
        if (installation is { IsHandedOver: false, Record.Restored: null } && !File.Exists(installation.Paths.MembershipFile))
            await AddOwnMemberAsync(temporary.Member, cancellationToken);
    }

    /// <summary>The agent starts the learner beside the API server, and the operator finds it ready to be promoted.</summary>
    private async Task AddOwnMemberAsync(EtcdMember temporary, CancellationToken cancellationToken)
    {
        try
        {
            await temporary.AddLearnerAsync(EtcdUrls.Peer(installation.Record.NodeIp), cancellationToken);
            installation.Journal.Append(Name, "learner", JournalState.Done);
        }
        catch (EtcdException)
        {
            // An earlier run has added it, or the operator will.
        }
    }
}
