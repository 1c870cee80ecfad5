using System.Globalization;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>Applies the whole WAL to a copy of the node's database, by running a temporary etcd on the copy and stopping it.</summary>
internal sealed class ReplayWalPhase(RecoveryContext recovery) : IPhase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    public string Name => RecoverPhaseNames.Replay;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var files = recovery.Files;
        var manifest = recovery.Paths.Manifest(WalReplayEtcd.PodName);
        if (!files.IsRebuilt && !File.Exists(files.Replayed))
        {
            var manifests = new StoppedManifests(recovery.Paths, files);
            if (manifests.PodsOf(ComponentNames.Etcd) is not [.., var node])
                throw UnusableEtcdDataError.Unusable(recovery.Paths, new IOException("there is no manifest of etcd"));

            AtomicFile.Write(manifest, WalReplayEtcd.Manifest(manifests.Text(node), recovery.Paths.OnNode(files.Copy)), FileModes.Secret);
            var revision = await ServeAsync(progress, cancellationToken);
            await StopAsync(recovery, progress, cancellationToken);
            await SavedEtcdRevisionFloor.SaveAsync(recovery, progress.Warn, cancellationToken);
            AtomicFile.Write(files.Replayed, revision.ToString(CultureInfo.InvariantCulture), FileModes.Secret);
            recovery.Record(Name, "database", $"revision {revision}");
        }

        // Remove the temporary etcd's manifest and pod, which a killed earlier run may have left behind.
        await StopAsync(recovery, progress, cancellationToken);
    }

    public static Task StopAsync(RecoveryContext context, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        File.Delete(context.Paths.Manifest(WalReplayEtcd.PodName));
        return context.Stop.UntilGoneAsync([WalReplayEtcd.PodName], Grace, progress.Report, cancellationToken);
    }

    /// <returns>The revision after the whole WAL was applied.</returns>
    private async Task<long> ServeAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        using var etcd = EtcdConnection.Connect(WalReplayEtcd.ClientUrl, recovery.Paths);
        var revision = 0L;
        await recovery
            .Wait(WalReplayEtcd.PodName)
            .UntilAsync(
                "etcd to read its log",
                Limit,
                async token =>
                {
                    // Wait for a linearizable read, which succeeds only after etcd has applied all earlier WAL entries.
                    if (await EtcdConnection.FaultAsync(etcd.Member, token) is not null)
                        return await recovery.Pods.DescribeAsync(WalReplayEtcd.PodName, token);
                    try
                    {
                        revision = (await etcd.Member.StatusAsync(token)).Revision;
                        return null;
                    }
                    catch (EtcdException e)
                    {
                        return e.Message;
                    }
                },
                progress.Report,
                "Correct the problem that its log shows, then run the same command again. The node's own data is unchanged.",
                cancellationToken
            );
        return revision;
    }
}
