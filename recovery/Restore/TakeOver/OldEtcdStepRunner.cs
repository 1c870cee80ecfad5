using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>Runs a step of a take-over against any member of the old cluster's etcd that answers, and records it in the journal.</summary>
/// <param name="phase">The phase that the steps belong to.</param>
/// <param name="ownUrl">The client URL of the restored cluster's etcd.</param>
internal sealed class OldEtcdStepRunner(InstallContext installation, ReplacedCluster old, EtcdClientPool pool, string phase, string ownUrl)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <param name="attempt">Receives the old member; returns false to be repeated.</param>
    /// <returns>False if no etcd member of the old cluster completed the step within the time limit.</returns>
    public async Task<bool> RunAsync(
        string step,
        Func<EtcdMemberClient, CancellationToken, Task<bool>> attempt,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (installation.Journal.IsDone(phase, step))
            return true;
        pool.Refresh();
        var started = installation.Time.GetTimestamp();
        while (installation.Time.GetElapsedTime(started) < Limit)
        {
            foreach (var url in old.Members)
            {
                try
                {
                    if (!await IsOldAsync(pool.At(url), cancellationToken))
                        continue;
                    if (installation.Journal.Last(phase, step) is null)
                        installation.Journal.Append(phase, step, PhaseJournalState.Started, url);
                    if (!await attempt(pool.At(url), cancellationToken))
                        continue;
                    installation.Journal.Append(phase, step, PhaseJournalState.Done, url);
                    return true;
                }
                catch (EtcdException e)
                {
                    progress.Report($"{step}: {e.Message}");
                }
            }

            await Task.Delay(Polling.Interval, installation.Time, cancellationToken);
        }

        return false;
    }

    /// <summary>
    /// Whether an etcd member still belongs to the old cluster. Compares cluster ids, because a node that has joined the restored cluster
    /// responds at the same address.
    /// </summary>
    private async Task<bool> IsOldAsync(EtcdMemberClient member, CancellationToken cancellationToken) =>
        (await member.StatusAsync(cancellationToken)).ClusterId != (await pool.At(ownUrl).StatusAsync(cancellationToken)).ClusterId;
}
