using Cpctl.Api.Contract;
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
    /// <exception cref="CpctlException">It was the restored etcd that failed at the time limit.</exception>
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
        EtcdException? ownFailure = null;
        var missing = await new Polling(installation.Time).TryUntilAsync(Limit, TryMembersAsync, report: null, cancellationToken);
        if (missing is not null && ownFailure is not null)
            throw new CpctlException(ExitCode.Failed, "the restored etcd fails", ownFailure.Message, "Run the same command again.");
        return missing is null;

        async Task<string?> TryMembersAsync(CancellationToken token)
        {
            ownFailure = null;
            foreach (var url in old.Members)
            {
                try
                {
                    if (!await IsOldAsync(pool.At(url), token))
                        continue;
                    if (installation.Journal.Last(phase, step) is null)
                        installation.Journal.Append(phase, step, PhaseJournalState.Started, url);
                    if (!await attempt(pool.At(url), token))
                        continue;
                    installation.Journal.Append(phase, step, PhaseJournalState.Done, url);
                    return null;
                }
                catch (EtcdException e)
                {
                    progress.Report($"{step}: {e.Message}");
                    if (e.Endpoint == new Uri(ownUrl))
                        ownFailure = e;
                }
            }

            return "no member has completed the step";
        }
    }

    /// <summary>
    /// Whether an etcd member still belongs to the old cluster. Compares cluster ids, because a node that has joined the restored cluster
    /// responds at the same address.
    /// </summary>
    private async Task<bool> IsOldAsync(EtcdMemberClient member, CancellationToken cancellationToken) =>
        (await member.StatusAsync(cancellationToken)).ClusterId != (await pool.At(ownUrl).StatusAsync(cancellationToken)).ClusterId;
}
