using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Sequence;
using Cpctl.Etcd.Client;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until etcd serves: either bootstrap's temporary member or, in a resumed run, the permanent member that has replaced it.
/// </summary>
public sealed class EtcdPhase(Installation installation) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => PhaseNames.Etcd;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Probe both members. Once the revision is applied, the operator may remove the temporary member at any time, even while bootstrap
        // is not running, and the hand-over is recorded only afterwards.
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
                progress.Report,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
        if (installation is { IsHandedOver: false, Record.Restored: null } && !File.Exists(installation.Paths.MembershipFile))
            await AddOwnMemberAsync(temporary.Member, cancellationToken);
    }

    /// <summary>
    /// Adds the node's permanent etcd member to bootstrap's temporary etcd as a learner. This is done early, so that the member starts
    /// alongside the API server and can be promoted sooner.
    /// </summary>
    private async Task AddOwnMemberAsync(EtcdMember temporary, CancellationToken cancellationToken)
    {
        try
        {
            await temporary.AddLearnerAsync(EtcdUrls.Peer(installation.Record.NodeIp), cancellationToken);
            installation.Journal.Append(Name, "learner", JournalState.Done);
        }
        catch (EtcdException)
        {
            // An earlier run has already added the learner, or the operator will add it.
        }
    }
}
