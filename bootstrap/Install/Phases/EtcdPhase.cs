using Cpctl.Agent.Failover;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install.Phases;

/// <summary>
/// Waits until etcd serves: either bootstrap's temporary member or, in a resumed run, the permanent member that has replaced it. In a new
/// cluster it then starts to replace the temporary member.
/// </summary>
public sealed class EtcdPhase(InstallContext installation) : IPhase, IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly CancellationTokenSource _ended = new();
    private Task _handingOver = Task.CompletedTask;

    public string Name => PhaseNames.Etcd;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Probe both members: the operator may remove the temporary one at any time, even while bootstrap is not running.
        using var temporary = EtcdConnection.Connect(new Uri(TemporaryEtcd.ClientUrl(installation.Node)), installation.Paths);
        using var own = EtcdConnection.Connect(EtcdConnection.LocalUrl, installation.Paths);
        await installation
            .Wait(TemporaryEtcd.PodName, ComponentNames.Etcd)
            .UntilAsync(
                "etcd to serve",
                Limit,
                async token =>
                {
                    if (installation.HasTemporaryEtcd && await EtcdConnection.FaultAsync(temporary.Member, token) is null)
                        return null;
                    if (await EtcdConnection.FaultAsync(own.Member, token) is null)
                        return null;
                    return !installation.HasTemporaryEtcd
                        ? $"etcd at {EtcdConnection.LocalUrl} does not serve yet"
                        : await installation.Pods.DescribeAsync(TemporaryEtcd.PodName, token);
                },
                progress.Report,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
        if (installation is not { IsHandedOver: false, Record.Restored: null } || File.Exists(installation.Paths.MembershipFile))
            return;

        await AddOwnMemberAsync(temporary.Member, cancellationToken);
        _handingOver = HandOverAsync(_ended.Token);
    }

    /// <summary>
    /// Cancels bootstrap's background replacement of the temporary etcd member. The operator and the agent then finish it.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await _handingOver.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ended.Dispose();
    }

    private async Task HandOverAsync(CancellationToken cancellationToken)
    {
        var (node, paths, time) = (installation.Node, installation.Paths, installation.Time);
        var route = new TemporaryEtcdRedirect(installation.Cri, node.Name, time);
        string[] members = [EtcdUrls.BootstrapClient(node.Ip), EtcdUrls.Client(node.Ip)];
        await new BootstrapMemberReplacement(node.Name, EtcdUrls.Peer(node.Ip), members, EtcdCredentialFiles.Agent(paths), time).RunAsync(
            () => route.CloseAsync(cancellationToken),
            cancellationToken
        );

        // Delete the temporary etcd's manifest, so that the kubelet does not restart it. Keep its other files: they mark an unfinished
        // install.
        File.Delete(paths.Manifest(TemporaryEtcd.PodName));
    }

    /// <summary>
    /// Adds the node's permanent etcd member to bootstrap's temporary etcd as a learner. This is done early, so that the member starts
    /// alongside the API server and can be promoted sooner.
    /// </summary>
    private async Task AddOwnMemberAsync(EtcdMemberClient temporary, CancellationToken cancellationToken)
    {
        try
        {
            await temporary.AddLearnerAsync(EtcdUrls.Peer(installation.Record.NodeIp), cancellationToken);
            installation.Journal.Append(Name, "learner", PhaseJournalState.Done);
        }
        catch (EtcdException)
        {
            // Ignore the error: an earlier run has already added the etcd learner, or the operator will add it.
        }
    }
}
